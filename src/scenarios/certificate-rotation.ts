import {
  certificatesCurrent,
  choice,
  duration,
  leaderLast,
  membersSurvive,
  recover,
  requireAuthority,
  rotateCertificates,
  scenario,
  sound,
  type Stage,
  upgradeMember,
  writeGapWithin,
} from '../index.ts';

export default scenario(
  {
    summary:
      'Replace the certificates of all members and clients under load, then the authority that issues them. Writes pause only briefly.',
    teaches:
      'etcd reads its certificate for every new connection, so a new one needs no restart, but connections that are open keep the old one until they end. The authorities that a member trusts are read only when it starts. To replace an authority, let every member and client trust both, restart the members one by one, issue all certificates again, and only then remove the old authority, with another restart of each member.',
    withoutKubernetes: 'an API server reads the certificates of etcd only when it starts',
    matrix: { members: [3, 5, 7] },
    parameters: {
      authority: choice(['replace', 'keep'], 'replace', 'whether to replace the authority as well'),
      overlap: choice(['yes', 'no'], 'yes', 'whether both authorities are trusted for a while'),
      rest: duration('2s', 'pause between two restarts'),
    },
    short: { rest: '200ms' },
    control: {
      set: { overlap: 'no' },
      violates: ['timeline', 'write-gap-within'],
      because: 'members with certificates of different authorities reject each other',
    },
    cluster: { tls: true },
    load: { defrag: false },
    assertions: ({ authority }) => [
      certificatesCurrent(),
      writeGapWithin('3s', { during: 'rotate' }),
      ...(authority === 'replace' ? [writeGapWithin('3s', { during: 'change-version' })] : []),
      membersSurvive(),
      ...sound(),
    ],
  },
  async (stage) => {
    const { authority: change, overlap } = stage.parameters;
    const authority = requireAuthority(stage);
    await rotateCertificates(stage, 'Replace all certificates');
    if (change === 'replace') {
      await authority.trustNext();
      if (overlap === 'yes') await restartWithTrust(stage, 'trust the next authority, too');
      authority.useNext();
      if (overlap === 'no') authority.retireOld();
      await rotateCertificates(stage, 'Replace all certificates by those of the next authority');
      authority.retireOld();
      await restartWithTrust(stage, 'trust only the next authority');
    }
    await recover(stage);
  },
);

/** etcd reads the authorities that it trusts only when it starts. */
async function restartWithTrust(
  stage: Stage & { readonly parameters: { readonly rest: number } },
  purpose: string,
): Promise<void> {
  await requireAuthority(stage).renewClients();
  for (const member of await leaderLast(stage)) {
    await member.renewCertificates();
    const title = `Restart ${member.name} to ${purpose}`;
    await upgradeMember(stage, member, { to: member.image.version, title, ending: 'kill' });
    await stage.load.run(stage.parameters.rest);
  }
}
