import minorOf from 'semver/functions/minor.js';
import { settingOf } from '../../diagnosis/settings.ts';
import type { Rule } from '../rule.ts';
import { withoutSetting } from './removed-flags.ts';

const skipsAddress = 'experimental-peer-skip-client-san-verification';

/** `to` starts with the same configuration file, but reads it differently. */
export const fileDefaults: Rule = ({ members }, to) =>
  members.flatMap((member) => {
    const { name, version, keyTypes } = member;
    if (keyTypes === undefined || version === '') return [];
    const found: [string, string][] = [];
    if (minorOf(to) === 4 && minorOf(version) !== 4 && !('enable-grpc-gateway' in keyTypes))
      found.push([
        'serves the API v3 only over gRPC, and no longer over HTTP, as Patroni and APISIX use it',
        'Add `enable-grpc-gateway: true`, or `false` if no program needs it.',
      ]);
    const isDowngrade = minorOf(version) === 6 && minorOf(to) < 6;
    const retention = settingOf(member, 'auto-compaction-retention') ?? '';
    if (isDowngrade && /[1-9]/.test(retention) && !settingOf(member, 'auto-compaction-mode'))
      found.push([
        /^\d+$/.test(retention) ? 'never compacts' : 'does not start',
        'Add `auto-compaction-mode: periodic`.',
      ]);
    const isLost = isDowngrade && skipsAddress in keyTypes;
    const [effect, remedy] = (isLost && withoutSetting(`--${skipsAddress}`, member)) || [];
    if (remedy) found.push([`ignores \`${skipsAddress}\`: ${effect}`, remedy]);
    return found.map(([what, first]) => ({
      rule: 'file-defaults',
      why: `with the configuration file of ${name}, ${to} ${what}`,
      first,
    }));
  });
