/** @module-tag slow */

import { spawn } from 'node:child_process';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';

it('the Raft example of the book elects a leader', async () => {
  const readme = await readFile(new URL('../../docs/book/actors.md', import.meta.url), 'utf8');
  const [, example = ''] = readme.match(/```ts raft\.ts\n([\s\S]*?)```/) ?? [];
  // In the workspace, `synod/…` imports must resolve to the sibling packages.
  const code = example.replaceAll("'synod/", "'@synod/");
  const file = fileURLToPath(new URL(`../dist/readme-example-${process.pid}.mjs`, import.meta.url));
  await writeFile(file, code);
  const child = spawn(process.execPath, [file], { stdio: 'pipe' });
  onTestFinished(async () => {
    child.kill('SIGKILL');
    await rm(file, { force: true });
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk) => {
      output += chunk;
    });
  }
  const followers = () =>
    [...output.matchAll(/^(n\d) follows (raft@n\d)$/gm)].map(([, node, leader]) => ({ node, leader }));
  await expect.poll(() => new Set(followers().map(({ node }) => node)).size, { message: output }).toBe(3);
});
