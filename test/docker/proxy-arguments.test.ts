import { expect, test } from 'vitest';
import { proxyArguments } from '../../src/docker/proxy-arguments.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

test("a build uses the proxy of Docker's configuration, or else that of the environment", () => {
  using folder = temporaryFolder();
  const env = { DOCKER_CONFIG: folder.path, HTTP_PROXY: 'http://shell', no_proxy: '.corp' };
  expect(proxyArguments(env)).toEqual({ http_proxy: 'http://shell', no_proxy: '.corp' });
  const config = { proxies: { default: { httpProxy: 'http://docker' } } };
  written(folder.path, JSON.stringify(config), 'config.json');
  expect(proxyArguments(env)).toEqual({ http_proxy: 'http://docker', no_proxy: '.corp' });
});

test.for(['http://127.0.0.1:7890', 'http://me:secret@localhost:3128/', 'socks5://[::1]:1080'])(
  'a build does without the proxy %s, which it cannot reach',
  (proxy) => {
    using folder = temporaryFolder();
    const env = { DOCKER_CONFIG: folder.path, http_proxy: proxy, HTTPS_PROXY: proxy };
    expect(proxyArguments(env)).toEqual({});
  },
);
