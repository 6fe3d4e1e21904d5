import { listed } from '../../../lib/listed.ts';
import { distributionOf } from '../distribution.ts';
import { judged, type Rule } from '../rule.ts';

/** Whether strangers are kept out, by users or by certificates. */
export const authentication: Rule = (state) => {
  const { hasAuth = 'unknown', needsCertificate, openMembers } = state;
  if (hasAuth === true) return { passed: 'clients have to log in' };
  const plain = (state.listed ?? [])
    .filter(({ clientUrls }) =>
      ['http:', 'https:'].every((scheme) => clientUrls.some((url) => url.startsWith(scheme))),
    )
    .map(({ name }) => name);
  if (needsCertificate && plain.length === 0) return { passed: 'clients need a certificate' };
  if (hasAuth === 'unknown' || needsCertificate === undefined)
    return { unseen: 'whether clients have to log in' };
  if (needsCertificate)
    return {
      problems: [
        {
          severity: 'warning',
          why: `whoever reaches the plain client port of ${listed(plain)} may read and delete everything`,
          remedy:
            'Remove the `http://` addresses from `--listen-client-urls` and `--advertise-client-urls`',
        },
      ],
    };
  return judged(
    [
      {
        severity: 'warning',
        why: `whoever reaches a client port${openMembers ? ` of ${listed(openMembers)}` : ''} may read and delete everything`,
        // API servers that log in as a user without the role root stop compacting.
        remedy: `Give all clients certificates, and require them with \`--client-cert-auth\`${distributionOf(state) ? '' : '. Or give them users, and turn on authentication (https://etcd.io/docs/latest/op-guide/authentication/rbac/)'}`,
      },
    ],
    '',
  );
};
