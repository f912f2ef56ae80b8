/** @module-tag exhaustive */

import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { emptyDirectory, MAIN, startCommandWith, synod } from '@synod/test-support/command/synod';
import { describe, expect, it } from 'vitest';

const fixture = (name: string): string => fileURLToPath(new URL(`./fixtures/${name}`, import.meta.url));
const NAMES = fixture('control-names.mjs');
const THROWING = fixture('throwing.mjs');

it.each([
  ['check', '--first'],
  ['sim', '--seed', '1'],
  ['sim', '--seeds', '1..2'],
])(
  "%s %s reports the file, line and cause of an action's error, and saves a run that repeats",
  async (command, ...flags) => {
    const file = join(await emptyDirectory(), 'run.json');
    const { code, out, err } = await synod(command, THROWING, ...flags, '--save', file);
    expect(out + err).toContain(`no queue (${THROWING}:6); caused by: no memory`);
    expect(code).toBe(1);
    expect(await synod('replay', file, '--module', THROWING)).toMatchObject({ code: 1 });
  },
);

describe.each([
  ['at a terminal', 'process.stdout.isTTY=process.stderr.isTTY=true;process.env.FORCE_COLOR=1'],
  ['in a pipe', ''],
])('line feeds and colours in names, %s,', (_, prelude) => {
  async function expectEscaped(...args: string[]): Promise<void> {
    const command = ['--import', `data:text/javascript,${prelude}`, MAIN, ...args];
    const { out, err } = await startCommandWith(process.execPath, command, undefined, await emptyDirectory()).ended;
    expect(out + err).toContain('a\\nFORGED\\u001b[31mRED');
    expect(out + err).not.toContain('\nFORGED');
    expect(out + err).not.toContain('\x1b[31mRED');
  }

  it.each([
    ['check', '--first'],
    ['sim', '--seed', '1', '--story'],
  ])('are escaped by %s and the replay of its run', async (command, ...flags) => {
    const file = join(await emptyDirectory(), 'run.json');
    await expectEscaped(command, NAMES, ...flags, '--save', file);
    await expectEscaped('replay', file, '--module', NAMES);
  });

  it.each(['generate', 'mutate', 'property'])('are escaped by %s', (command) =>
    expectEscaped(command, `${NAMES}#machine`),
  );

  it('are escaped in errors', () => expectEscaped('check', NAMES, '--property', 'unknown'));
});
