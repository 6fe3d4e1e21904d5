// What no port shows about certificates.

export const addAuthority =
  'when the authority of the peer certificates expires: add it to the file in `--cacert`';
/** drill refuses `--cacert` for client ports without TLS. */
export const hiddenAuthority =
  'when the authority of the peer certificates expires, which no port shows';
export const hiddenServerAuthority =
  'when the authority of the server certificates expires: name the ports with TLS, and add `--cacert`';
export const hiddenClientAuthority =
  'when the authority of the client certificate expires: add it to the file in `--cacert`';
export const hiddenRenewal =
  'whether peer certificates were renewed since the members started, which `--on` reads';
export const hiddenClientFile =
  'the certificates in `--peer-client-cert-file`, which no port shows';
export const hiddenGatewayFile =
  'the certificates in `--client-cert-file`, which the HTTP gateway uses and no port shows';
export const hiddenRevocations =
  'whether a certificate in use is revoked: drill does not read the lists in `--peer-crl-file` and `--client-crl-file`';

/** Out of reach in healthy clusters, too. */
export const usuallyHidden = [
  hiddenAuthority,
  hiddenClientAuthority,
  hiddenClientFile,
  hiddenGatewayFile,
  hiddenRenewal,
  hiddenRevocations,
  hiddenServerAuthority,
];
