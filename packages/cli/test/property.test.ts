/** @module-tag exhaustive */

import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { refused } from '@synod/test-support/command/refused';
import { emptyDirectory, startCommand, synod } from '@synod/test-support/command/synod';
import { describe, expect, it } from 'vitest';

const MODULE = fileURLToPath(new URL('./fixtures/counter.mjs', import.meta.url));
const COUNTER = `${MODULE}#counterMachine`;
const SOUND = `${MODULE}#soundMachine`;

async function failing() {
  const file = join(await emptyDirectory(), 'found.json');
  const { code, out, err } = await synod('property', COUNTER, '--seed', '7', '--save', file);
  return { file, code, out, err };
}

describe('synod property', () => {
  it('is unknown if a property was never reached: status 3', async () => {
    const { code, out } = await synod('property', SOUND, '--seed', '3', '--runs', '5');
    expect([code, out]).toEqual([3, expect.stringContaining('never reached: a hundred')]);
  });

  it('explores a machine whose properties hold: status 0', async () => {
    const { code, out } = await synod(
      'property',
      SOUND,
      '--properties',
      `${MODULE}#bounded`,
      '--seed',
      '3',
      '--runs',
      '50',
      '--length',
      '20',
    );
    expect(out).toMatch(/^seed 3: 50 runs, [\d,]+ steps, 4 distinct worlds in [\d.]+ s\./);
    expect(out).toContain('✓ no run violates a property');
    expect(out).toMatch(/\nVerdict: passed \(50 random runs of at most 20 steps; seed 3\)\.\n?$/);
    expect(code).toBe(0);
  });

  it('shows and saves the shortest run that violates a property: status 1', async () => {
    const { code, out, err, file } = await failing();
    expect(out).toMatch(/✗ at most three \(always\) is violated after 1 step: /);
    expect(out).toMatch(/\n {2}start\n {2}1\. send \{ type: 'JUMP', by: 7 \} → 'on', \{ n: 7 \}/);
    expect(err).toMatch(/Saved .*found\.json\. To replay it, run: synod replay .*found\.json/);
    expect(code).toBe(1);
    expect(JSON.parse(await readFile(file, 'utf8'))).toMatchObject({
      format: 'synod-property-replay',
      seed: 7,
      module: COUNTER,
      steps: [{ send: { type: 'JUMP', by: 7 } }],
    });
  });

  it('passes over a failure that the code rules out, and prints no internal ids: status 0', async () => {
    const module = fileURLToPath(new URL('./fixtures/guessed-failure.mjs', import.meta.url));
    const { code, out } = await synod('property', module, '--seed', '1', '--runs', '20');
    expect(out).not.toContain('is violated with');
    expect(out).toContain('never fire in a restored machine: after 500 in ready.');
    expect(out.replaceAll(/actors\[".*?"\]/g, '')).not.toMatch(/\(machine\)|xstate\./);
    expect(code).toBe(0);
  });

  it('writes the same file for the same seed', async () => {
    const one = await failing();
    const other = await failing();
    expect(await readFile(one.file, 'utf8')).toBe(await readFile(other.file, 'utf8'));
  });

  it('supports --json, --properties, --cases and --real together', async () => {
    const args = ['--properties', `${MODULE}#others`, '--cases', `${MODULE}#small`, '--real', '--no-save', '--json'];
    const { code, out } = await synod('property', COUNTER, '--seed', '1', ...args);
    expect(JSON.parse(out)).toMatchObject({
      machine: 'counter',
      failure: { property: 'never two', steps: [{}, {}] },
      notes: [],
      replay: null,
      complete: true,
    });
    expect(code).toBe(1);
  });

  it('lists all violated properties, each with a replay file', async () => {
    const file = join(await emptyDirectory(), 'found.json');
    const args = ['--properties', `${MODULE}#several`, '--seed', '1', '--save', file, '--json'];
    const { out } = await synod('property', COUNTER, ...args);
    const second = file.replace('found', 'found-2');
    expect(JSON.parse(out)).toMatchObject({
      failure: { property: 'never off' },
      replay: file,
      failures: [
        { property: 'never off', replay: file },
        { property: 'never two', replay: second },
      ],
    });
    expect((await synod('replay', second)).out).toContain('✗ The run repeats: it violates the same property again.');
  });

  it('saves nothing with --no-save', async () => {
    const directory = await emptyDirectory();
    await synod('property', COUNTER, '--seed', '7', '--no-save');
    expect(await readdir(directory)).toEqual([]);
  });

  it('prints partial results on Ctrl-C: status 3', async () => {
    const { child, ended, saw } = startCommand(['property', SOUND, '--seed', '1', '--runs', '10000000']);
    await saw(/\d+ of 10000000 runs · 4 worlds/);
    child.kill('SIGINT');
    const { code, out } = await ended;
    expect(out).toMatch(/, stopped by Ctrl-C\./);
    expect(code).toBe(3);
  });
});

describe('synod replay of a run of synod property', () => {
  it('prints the steps, and confirms that the violation is reproduced', async () => {
    const { file } = await failing();
    const { code, out } = await synod('replay', file);
    expect(out).toMatch(/^counter of .*counter\.mjs#counterMachine, seed 7: 1 steps\./);
    expect(out).toContain('✗ The run repeats: it violates the same property again.');
    expect(code).toBe(1);
  });

  it('finds properties that are in another module than the machine', async () => {
    const file = join(await emptyDirectory(), 'found.json');
    const { code } = await synod(
      'property',
      COUNTER,
      '--properties',
      `${MODULE}#others`,
      '--seed',
      '1',
      '--save',
      file,
    );
    expect(code).toBe(1);
    expect((await synod('replay', file)).out).toContain('✗ The run repeats: it violates the same property again.');
  });

  it("replays a run of a protocol's role", async () => {
    const file = join(await emptyDirectory(), 'found.json');
    const role = ['two-phase-commit', '--role', 'participant', '--properties', `${MODULE}#neverPrepared`];
    const { code } = await synod('property', ...role, '--seed', '1', '--save', file);
    expect(code).toBe(1);
    const { code: again, out } = await synod('replay', file);
    expect(out).toContain('✗ The run repeats: it violates the same property again.');
    expect(again).toBe(1);
  });

  it('reports a run that does not repeat: status 0', async () => {
    const { file } = await failing();
    await writeFile(file, (await readFile(file, 'utf8')).replace('"by":7', '"by":3'));
    const { code, out } = await synod('replay', file, '--json');
    expect(JSON.parse(out)).toMatchObject({ repeats: false, sameFailure: false, differsAt: 1 });
    expect(code).toBe(0);
  });
});

describe('bad input gives a one-sentence error and exit status 2', () => {
  it.each([
    [['nowhere.mjs#machine'], /nowhere\.mjs/],
    [[`${MODULE}#nope`], /"nope".*counterMachine/],
    [[`${MODULE}#notMachine`], /not an XState v5 machine/],
    [[COUNTER, '--cases', `${MODULE}#wrong`], /PAYLOAD_UNKNOWN: .*"JUMPED".*UP/],
    [[COUNTER, '--properties', `${MODULE}#small`], /PROPERTY_INVALID/],
    [[COUNTER, '--runs', 'many'], /--runs.*integer/],
  ])('%s', async (args, says) => {
    const { status, says: said } = await refused('property', '--no-save', '--seed', '1', ...args);
    expect(said).toMatch(says);
    expect(status).toBe(2);
  });

  it('a file that was cut off', async () => {
    const { file } = await failing();
    await writeFile(file, (await readFile(file, 'utf8')).slice(0, -30));
    const { status, says } = await refused('replay', file);
    expect(says).toMatch(/PROPERTY_REPLAY_INVALID: .*not valid JSON/);
    expect(status).toBe(2);
  });
});
