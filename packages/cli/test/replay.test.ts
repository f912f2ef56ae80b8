/** @module-tag slow */

import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { refused } from '@synod/test-support/command/refused';
import { emptyDirectory, synod } from '@synod/test-support/command/synod';
import { describe, expect, it } from 'vitest';
import { LOCK, LOCK_WRONG } from './support/lock.ts';

/** The replay file of a run that fails, as text. */
let text: string | undefined;

async function failing(): Promise<string> {
  const file = join(await emptyDirectory(), 'replay.json');
  await synod('sim', LOCK_WRONG, '--seed', '1', '--seconds', '5', '--faults', 'delay', '--save', file);
  return readFile(file, 'utf8');
}

/** Writes a modified copy of that replay file. */
async function saved(change: (text: string) => string = (same) => same): Promise<string> {
  text ??= await failing();
  const file = join(await emptyDirectory(), 'replay.json');
  await writeFile(file, change(text));
  return file;
}

const replay = (file: string, ...args: string[]) => synod('replay', file, '--module', LOCK_WRONG, ...args);

describe('synod replay', () => {
  it('draws the run, and confirms that it is reproduced', async () => {
    const { code, out } = await replay(await saved());
    expect(out).toMatch(/^lock, simulation cluster, seed 1: 2 nodes/);
    expect(out).toMatch(/server@s1 +client@n1 +client@n2/);
    expect(out).toMatch(/✗ Mutual Exclusion \(always\) at \d+ ms/);
    expect(out).toMatch(
      /✗ The run repeats: the \d+ records are the same, and Mutual Exclusion is violated at \d+ ms\./,
    );
    expect(code).toBe(1);
  });

  it('names the first step that differs: status 1', async () => {
    const file = await saved((whole) => whole.replace('"event":"Acquire","state"', '"event":"Acquired","state"'));
    const { code, out } = await replay(file);
    expect(out).toMatch(/First difference: Step \d+, "transition" of server@s1 at [\d.]+ ms, differs in "event"/);
    expect(code).toBe(1);
    const json = JSON.parse((await replay(file, '--json')).out);
    expect(json).toMatchObject({ repeats: false, sameViolation: true, sameTrace: false });
    expect(json.difference).toMatchObject({ index: expect.any(Number), recorded: expect.stringContaining('Acquired') });
  });

  it('says that the protocol has changed since, and shows what was recorded', async () => {
    const file = await saved((whole) => whole.replaceAll('"type":"Grant"', '"type":"Granted"'));
    const { out } = await replay(file);
    expect(out).toContain('Granted');
    expect(out).toContain('The protocol has changed since this run was recorded. The diagram shows the recorded run.');
  });

  it('ignores renamed actions', async () => {
    const file = await saved((whole) => whole.replaceAll('"queue"]', '"enqueue"]'));
    expect(await readFile(file, 'utf8')).toContain('"actions":["enqueue"]');
    expect((await replay(file)).out).toContain('The run repeats');
  });

  it('shows a run that cannot be run again, and says why: status 2', async () => {
    const { code, out, err } = await replay(
      await saved((whole) => whole.replace('"seed"', '"mutant": "gone", "seed"')),
    );
    expect(out).toMatch(/✗ This is the recorded run; it cannot be run again\.$/m);
    expect(out).toMatch(/server@s1 +client@n1 +client@n2/);
    expect(err).toContain('SIMULATION_INVALID: Invalid option of the simulation: mutant "gone"');
    expect(code).toBe(2);
  });

  it('reports that the property now holds: status 0', async () => {
    const { code, out } = await synod('replay', await saved(), '--module', LOCK);
    expect(out).toContain(
      'The run does not repeat: now no property is violated; in the file, Mutual Exclusion is violated',
    );
    expect(code).toBe(0);
  });

  it('writes a regression test, to a file or to the output', async () => {
    const printed = await replay(await saved(), '--as-test');
    expect(printed.out).toMatch(/^import \{ resimulate \} from '@synod\/simulator\/run';/);
    expect(printed.out).toContain("it('keeps Mutual Exclusion with seed 1'");
    const file = join(await emptyDirectory(), 'seed-1.test.ts');
    expect((await replay(await saved(), '--as-test', file)).code).toBe(0);
    const from = (folder: string) => `from '${relative(folder, LOCK_WRONG)}'`;
    expect(await readFile(file, 'utf8')).toBe(printed.out.replace(/from '\..*'/, from(dirname(file))));
  });
});

describe('a file that cannot be replayed gives a one-sentence error and exit status 2', () => {
  it.each([
    {
      what: 'that was cut off',
      change: (whole: string) => whole.slice(0, -40),
      says: /REPLAY_INVALID: .*not valid JSON/,
    },
    {
      what: 'without a seed',
      change: (whole: string) => whole.replace('"seed"', '"sead"'),
      says: /REPLAY_INVALID: .*seed/,
    },
    {
      what: 'of a later version',
      change: (whole: string) => whole.replace('"version": 2', '"version": 9'),
      says: /REPLAY_VERSION/,
    },
    { what: 'of something else', change: () => '{"a":1}', says: /RUN_FILE_UNKNOWN: .*synod sim --save/ },
    { what: 'that is no JSON', change: () => 'hello', says: /RUN_FILE_UNKNOWN: / },
    {
      what: 'of another protocol',
      change: (whole: string) => whole.replace('"protocol": "lock"', '"protocol": "key"'),
      says: /REPLAY_PROTOCOL: .*"key"/,
    },
    {
      what: 'a counterexample without steps',
      change: () => '{"format":"synod-counterexample","version":1}',
      says: /COUNTEREXAMPLE_INVALID: .*protocol/,
    },
    {
      what: 'a trace with a damaged line',
      change: () => '{"type":"header","format":"synod-trace","version":1,"about":{}}\n{"type":"send"}\n',
      says: /TRACE_INVALID/,
    },
  ])('$what', async ({ change, says }) => {
    const { status, says: said } = await refused('replay', await saved(change), '--module', LOCK_WRONG);
    expect(said).toMatch(says);
    expect(status).toBe(2);
  });

  it('a missing file, or one with an unknown protocol', async () => {
    expect((await refused('replay', '/nowhere.json')).says).toMatch(/^FILE_UNREADABLE: Cannot read \/nowhere.json/);
    const { status, says } = await refused('replay', await saved());
    expect(says).toMatch(/^USAGE: Unknown protocol "lock"/);
    expect(status).toBe(2);
  });
});
