import { expect, test } from 'vitest';
import { notChecked } from '../../src/alerts/not-checked.ts';

test('names the labels that rules select, and each limit once', () => {
  const rules = [2, 2, 0].map((limit) => ({ expr: 'up{env="prod"} == 0', limit }));
  expect(notChecked(rules)).toEqual([
    expect.stringContaining('env="prod"'),
    expect.stringContaining('`limit: 2` is enough'),
  ]);
  expect(notChecked([{ expr: 'etcd_server_has_leader == 0', limit: 0 }])).toEqual([]);
});
