/** @module-tag exhaustive */

import { readdirSync } from 'node:fs';
import { appFolder } from '@synod/test-support/app-folder';
import { startCommand } from '@synod/test-support/command/synod';
import { describe, expect, it } from 'vitest';

const moduleOf = (config: string, rest = '') =>
  `import { assign, createMachine } from 'xstate';\nexport const app = createMachine(${config});\n${rest}`;
const run = (text: string, ...args: string[]) => startCommand(args, undefined, appFolder({ 'a.mjs': text })).ended;

describe('the short report', () => {
  const DOOR = moduleOf(
    `{ initial: 'a', states: { a: { on: { GO: 'b' } }, b: { on: { GO: 'a' } } } }`,
    `export const properties = [{ name: 'Known', kind: 'always', holds: (s) => s.status === 'active' }];`,
  );

  it('has five lines, and counts the assumptions that --assumptions lists', async () => {
    expect((await run(DOOR, 'check', 'a.mjs')).out.trimEnd().split('\n')).toEqual([
      'The verdict rests on 1 assumption, which --assumptions lists.',
      'Reached 2 of 2 states and 2 of 2 transitions of the chart.',
      '✓ Known',
      '✓ 5 built-in rules (2 that no run needed)',
      'Verdict: holds (2 states; under the assumptions above).',
    ]);
    const { out } = await run(DOOR, 'check', 'a.mjs', '--assumptions');
    expect(out.match(/^ {2}.*/gm)).toEqual(['  events  Outside events: GO.']);
    expect(out.match(/^✓/gm)).toHaveLength(6);
  });

  it('does not end like a clean pass until each warning is accepted', async () => {
    const chart = `{ initial: 'a', states: { a: { on: { GO: 'b' } }, b: {}, lost: {} } }`;
    const lastLines = [
      [['check'], 'no rule is broken, but 1 warning needs a look (2 states; under the assumptions above).'],
      [['sim', '--seeds', '1..2'], 'passed, but 1 warning needs a look (2 random runs of at most 100 steps; under'],
    ] as const;
    for (const [[command, ...flags], text] of lastLines)
      expect(await run(moduleOf(chart), command, 'a.mjs', ...flags)).toMatchObject({
        code: 0,
        out: expect.stringContaining(`\nVerdict: ${text}`),
      });
    expect(JSON.parse((await run(moduleOf(chart), 'check', 'a.mjs', '--json')).out).verdict).toBe('holds');
    const accepting = moduleOf(chart, `export const cases = { accept: ['unreached:lost'] };`);
    expect((await run(accepting, 'check', 'a.mjs')).out).toContain('\nVerdict: holds (');
  });

  it('says at each tick that a transition was never taken', async () => {
    const { out } = await run(DOOR, 'check', 'a.mjs', '--max-events', '1');
    expect(out.match(/^✓.*/gm)).toEqual([
      '✓ Known (1 transition never taken)',
      '✓ 5 built-in rules (2 that no run needed; 1 transition never taken)',
    ]);
  });

  it('keeps a limit that the verdict does not name', async () => {
    expect((await run(DOOR, 'check', 'a.mjs', '--draws', '2')).out).toContain('\nRandom numbers: 2 sequences');
  });

  it('begins with the gap of an unknown verdict, and has no tick', async () => {
    const { out } = await run(moduleOf(`{ initial: 'a', states: { a: {}, lost: {} } }`), 'check', 'a.mjs');
    expect(out).toMatch(/^No step was possible.*\nWarning: /);
    expect(out).toContain('\n? 5 built-in rules\n');
  });
});

describe('Ctrl-C', () => {
  // The search has no end. Its own guard sends the signal, so that this arrives after a known amount of work.
  const tillOf = (pid: string) =>
    moduleOf(
      `{ context: { a: 0, b: 0 }, on: {
        A: { guard: ({ context }) => seen(context) && context.a < context.b + 900, actions: assign({ a: ({ context }) => context.a + 1 }) },
        B: { guard: ({ context }) => context.b < context.a + 900, actions: assign({ b: ({ context }) => context.b + 1 }) } } }`,
      `const seen = globalThis.eval('let sent; (c) => { if (c.a + c.b === 20 && !sent) sent = process.kill(${pid}, "SIGINT"); return true; }');`,
    );

  it.each([
    [['check', 'a.mjs']],
    [['check', 'a.mjs', '--complete']],
    [['check', 'a.mjs', '--complete', '--write-cases']],
    [['sim', 'a.mjs', '--seeds', '1..1000000']],
  ])('reports how far %j got, without advice', async (args) => {
    const folder = appFolder({ 'a.mjs': tillOf('process.pid') });
    const { code, out, err } = await startCommand(args, undefined, folder).ended;
    const size = /^Interrupted after (?:.* runs?, )?[\d,]{2,} states, [\d,]{2,} steps\. Reached .* 2 of 2 transitions/;
    expect(out.trimEnd().split('\n')).toEqual([
      expect.stringMatching(size),
      expect.stringMatching(/^Verdict: unknown \(interrupted; /),
    ]);
    expect(err.includes('No file of cases was written.')).toBe(args.includes('--write-cases'));
    expect(readdirSync(folder).sort()).toEqual(['a.mjs', 'node_modules']);
    expect(code).toBe(3);
  });

  it('counts the machines of a folder', async () => {
    const { code, out } = await run(tillOf('process.ppid'), 'check', '.', '--complete');
    expect(out).toContain('\nInterrupted after 0 of 1 machine.\n');
    expect(code).toBe(3);
  });
});
