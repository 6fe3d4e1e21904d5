import { defineConfig } from 'etcd-drill';

export default defineConfig({
  scenarios: ['scenario.ts'],
  etcd: '3.5.16',
  members: 5,
  seed: 7,
  timeout: '5m',
  output: 'reports',
  reporters: ['terminal', 'json'],
});
