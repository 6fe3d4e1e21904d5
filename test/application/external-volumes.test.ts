import { expect, test } from 'vitest';
import { composeConfig } from '../../src/application/compose-override.ts';
import { refuseExternalVolumes } from '../../src/application/external-volumes.ts';
import { readApplication } from '../../src/application/read-application.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

const configOf = (volumes: object) => composeConfig.parse({ services: {}, volumes });

test.for([{ external: true, name: 'shop-data' }, { external: { name: 'shop-data' } }])(
  'the external volume %j is refused, unless it is allowed by its name in Docker',
  (data) => {
    const config = configOf({ data, cache: null, logs: { external: false } });
    expect(() => refuseExternalVolumes(config, ['data'])).toThrow(
      'The Compose file has the external volume shop-data, whose data a drill may damage. Remove `external` to start with an empty volume, or add `allowVolumes: [shop-data]` to the application file.',
    );
    expect(() => refuseExternalVolumes(config, ['shop-data'])).not.toThrow();
  },
);

test('allowing one external volume does not allow another', () => {
  using folder = temporaryFolder();
  written(folder.path, '', 'compose.yaml');
  const text = 'compose: compose.yaml\nallowVolumes: [seed]\nprobes: { a: { run: x } }';
  const { allowedVolumes } = readApplication(written(folder.path, text, 'app.yaml'));
  const config = configOf({ seed: { external: true }, data: { external: true } });
  expect(() => refuseExternalVolumes(config, allowedVolumes)).toThrow(
    /volume data, .*`allowVolumes: \[seed, data\]`/,
  );
});
