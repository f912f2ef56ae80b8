/** @module-tag exhaustive */

import { fileURLToPath } from 'node:url';
import { synod } from '@synod/test-support/command/synod';
import { describe, expect, it } from 'vitest';

const MODULE = fileURLToPath(new URL('./fixtures/door.mjs', import.meta.url));
const DOOR = [`${MODULE}#door`, '--cases', `${MODULE}#cases`];

describe('synod mutate', () => {
  it('scores each kind of coverage, and explains the surviving mutants', async () => {
    const { code, out } = await synod('mutate', ...DOOR, '--coverage', 'states,transitions,pairs', '--at-least', '0');
    expect(out).toMatch(/^16 mutants; not counted: 0 equivalent and 2 unreachable ones$/m);
    expect(out).toMatch(/^states +\d+ killed +\d+\.\d %/m);
    expect(out).toMatch(/^pairs +14 killed +100\.0 %/m);
    expect(out).toContain('unreachable walled → open on BREAK: is gone');
    expect(code).toBe(0);
  });

  it('with --together, judges one suite against added transitions and changed guards too', async () => {
    const run = (kinds: string) => synod('mutate', ...DOOR, '--coverage', kinds, '--together', '--at-least', '95');
    expect(await run('pairs')).toMatchObject({ code: 1, out: expect.stringMatching(/survives .*: also handles/) });
    expect(await run('all')).toMatchObject({ code: 0, out: expect.stringMatching(/^together .*100\.0 %/m) });
  });

  it('fails with --at-least where a kind scores less', async () => {
    expect((await synod('mutate', ...DOOR, '--coverage', 'pairs', '--at-least', '95')).code).toBe(0);
    const states = await synod('mutate', ...DOOR, '--coverage', 'states', '--at-least', '95');
    expect(states.code).toBe(1);
    expect(states.out).toMatch(/survives .*: it differs after send/);
  });

  it('fails with TESTS_FAIL if the unmutated machine fails its tests: status 1', async () => {
    const { code, out, err } = await synod('mutate', `${MODULE}#badge`, '--coverage', 'transitions');
    expect(err).toMatch(/TESTS_FAIL: 1 of 1 generated tests fail on badge itself/);
    expect({ code, out }).toEqual({ code: 1, out: '' });
  });

  it('agrees with generate, which also reports that the machine fails its tests', async () => {
    const { code, err } = await synod('generate', `${MODULE}#badge`, '--coverage', 'transitions');
    expect(err).toContain('The machine itself fails 1 test.');
    expect(code).toBe(1);
  });

  it('prints JSON with --json, also for a role of a protocol', async () => {
    const { code, out } = await synod(
      'mutate',
      'two-phase-commit',
      '--role',
      'resource',
      '--coverage',
      'pairs,boundaries',
      '--json',
    );
    expect(JSON.parse(out)).toMatchObject({
      machine: 'two-phase-commit',
      mutants: 12,
      complete: true,
      together: { score: 1 },
      survivors: [{ operator: 'shift-boundary', of: ['pairs'] }],
    });
    expect(code).toBe(0);
  });

  it.each([
    [['mutate', `${MODULE}#gone`], 'EXPORT_NOT_FOUND'],
    [['mutate', 'raft'], 'several roles'],
    [['mutate', DOOR[0] ?? '', '--coverage', 'everything'], 'Unknown kind of coverage "everything"'],
    [['mutate', DOOR[0] ?? '', '--at-least', '101'], '101'],
  ])('%j: one sentence, status 2', async (args, says) => {
    const { code, err } = await synod(...args);
    expect(err).toContain(says);
    expect(code).toBe(2);
  });
});
