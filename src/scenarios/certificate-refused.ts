import {
  certificatesRefused,
  choice,
  membersSurvive,
  recover,
  scenario,
  sound,
  supports,
  tryCertificates,
} from '../index.ts';

export default scenario(
  {
    summary:
      'Show a member certificates that it must refuse, on each of its ports: expired, revoked, of another authority and more.',
    teaches:
      'Every refusal is in the log of the member as `rejected connection on client endpoint` or `on peer endpoint`, with the reason; the report lists them. The client learns less: `bad certificate`, or only that the connection was closed. With `--listen-client-http-urls`, the port of gRPC clients logs nothing. etcd checks names of clients only with `--client-cert-allowed-hostname`, and revocations only with `--client-crl-file` and `--peer-crl-file`, which it reads for every connection.',
    matrix: { members: [3, 5, 7] },
    parameters: {
      http: choice(
        ['both', 'same', 'separate'],
        'both',
        'whether HTTP clients use the port of gRPC clients, or one of their own',
      ),
      revocations: choice(['read', 'ignore'], 'read', 'whether members read the revocation list'),
    },
    short: {},
    control: {
      set: { revocations: 'ignore' },
      violates: ['certificates-refused'],
      because: 'members accept revoked certificates unless `--client-crl-file` names a list',
    },
    cluster: { tls: true },
    assertions: [certificatesRefused(), membersSurvive(), ...sound()],
  },
  async (stage) => {
    const { cluster, step, random, parameters } = stage;
    const leader = await cluster.leader();
    const [member = leader] = random.sample(cluster.except(leader), 1);
    const effect = 'clients with invalid certificates tried to connect';
    const both = supports(member.image.version, 'port for HTTP clients')
      ? (['same', 'separate'] as const)
      : (['same'] as const);
    const ways = parameters.http === 'both' ? both : [parameters.http];
    for (const http of ways)
      await step(
        { title: `Show certificates to ${member.name}, with HTTP on the ${http} port`, effect },
        () =>
          tryCertificates(stage, member, { http, revocations: parameters.revocations === 'read' }),
      );
    await step({ title: `Restart ${member.name} with its usual settings`, effect }, async () => {
      await member.kill();
      await member.restart();
    });
    await recover(stage);
  },
);
