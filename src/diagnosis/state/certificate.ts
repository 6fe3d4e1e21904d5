import { z } from 'zod';

export const certificate = z.object({
  /**
   * - `server`, `peer`: shown by a port of `member`
   * - `client`, `client-issuer`: what drill connects with, and an authority that comes with it
   * - `intermediate`: sent along by members, and not in `--cacert`
   * - `copy`: the same, but a root, or an authority that `--cacert` has renewed. Members may use their own instead
   * - `authority`, `spare-authority`: in `--cacert`, and does or does not sign a certificate that drill saw
   */
  role: z.enum([
    'server',
    'peer',
    'client',
    'client-issuer',
    'intermediate',
    'copy',
    'authority',
    'spare-authority',
  ]),
  member: z.string().optional(),
  /** Absent if its port shows none. */
  endsAt: z.string().optional(),
  /** The latest of its own beginning and those of its intermediate authorities. */
  beginsAt: z.string().optional(),
  /** Set if it is a few days at most. */
  lifetimeMs: z.number().optional(),
  /** Its port answers that etcd cannot load it. */
  isUnusable: z.boolean().optional(),
  /** etcd made it itself, with `--auto-tls` or `--peer-auto-tls`. Members verify no such certificate. */
  isAutomatic: z.boolean().optional(),
  /** Whether its chain leads to `--cacert`. Absent without that file. */
  isSigned: z.boolean().optional(),
  /** Of an authority: a peer certificate relies on it. */
  isOfPeers: z.boolean().optional(),
  /** The names in a peer certificate, if the address of its port is not one of them. */
  onlyFor: z.string().optional(),
  /** Of a peer certificate: `--peer-cert-allowed-cn` compares it. */
  commonName: z.string().optional(),
  /** Of a peer certificate: who signed it, and the intermediate authorities that come with it. */
  issuers: z.array(z.object({ name: z.string(), keyId: z.string().optional() })).optional(),
  isForServersOnly: z.boolean().optional(),
  isForClientsOnly: z.boolean().optional(),
  /** It, or an intermediate authority, is signed with SHA-1. */
  hasSha1: z.boolean().optional(),
  hasNegativeSerial: z.boolean().optional(),
  /** Why no client accepts its chain. */
  chainFlaw: z.string().optional(),
  /** A rare feature of its chain, which Go may judge differently than drill: `name constraints`. */
  rareFeature: z.string().optional(),
});
