#!/usr/bin/env node
// The command of the installed package. Without new syntax, so that an old Node can read it.
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import module from 'node:module';

const { engines } = JSON.parse(
  readFileSync(new URL('../../package.json', import.meta.url), 'utf8'),
);
const wanted = engines.node.replace('>=', '');
const [major, minor] = process.versions.node.split('.').map(Number);
const [minMajor, minMinor] = wanted.split('.').map(Number);
if (major < minMajor || (major === minMajor && minor < minMinor)) {
  process.stderr.write(
    `drill needs Node.js ${wanted} or newer; found: ${process.versions.node}. Install it from https://nodejs.org\n`,
  );
  process.exit(3);
}
module.enableCompileCache();
// What a printed command begins with, so that it can be pasted here.
const onPath = (process.env.PATH || '')
  .split(':')
  .map((folder) => `${folder}/drill`)
  .find(existsSync);
// The DNS tool of ldns has the same name.
const isOnPath = onPath !== undefined && realpathSync(onPath) === realpathSync(process.argv[1]);
const direct = isOnPath ? 'drill' : process.argv[1].replace(/[^\w@%+=:,./-]/gu, '\\$&');
process.env.DRILL_COMMAND = process.env.npm_command === undefined ? direct : 'npx drill';
await import('./main.js');
