import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { asTest, encodeReplay, parseReplay, type ReplayFile, recordReplay, replay, shrink } from '../src/index.ts';
import { optionsOfReplay } from '../src/replay.ts';
import { resimulate } from '../src/resimulate.ts';
import type { Violation } from '../src/violation.ts';
import { specification as toys } from './fixtures/toys.mjs';
import { runTests } from './run-tests.ts';

let known: ReplayFile | undefined;

/** Returns a shrunk run that violates a property. */
function failing(): ReplayFile {
  known ??= recordReplay(toys, shrink(toys, { seed: 1, seconds: 60 })?.options);
  return known;
}

describe('a replay file', () => {
  it('reproduces the violation and the exact trace', () => {
    const file = parseReplay(encodeReplay(failing()));
    expect(file.violation?.property).toBe('One Leader');
    const { sameViolation, sameTrace, difference } = replay(toys, file);
    expect({ sameViolation, sameTrace, difference }).toEqual({ sameViolation: true, sameTrace: true });
  });

  it('of version 1, whose faults are notes, still reproduces its run', () => {
    const bytes = readFileSync(new URL('../../protocol/test/version-1/replay.json.gz', import.meta.url));
    const file = parseReplay(gunzipSync(bytes).toString());
    expect(file.trace.filter(({ type }) => type === 'note').map((record) => 'code' in record && record.code)).toEqual([
      'VIOLATION',
    ]);
    const { sameTrace, difference } = replay(toys, file);
    expect({ sameTrace, difference }).toEqual({ sameTrace: true });
    const other = { ...file, trace: file.trace.filter(({ type }) => type !== 'fault') };
    expect(replay(toys, other).sameTrace).toBe(false);
  });

  it('reproduces a run that sets the mutant, requests, network and disk options', () => {
    const file = recordReplay(toys, {
      simulation: 'registers',
      mutant: 'fragile',
      seconds: 30,
      faults: [],
      requests: [],
      network: { loss: 0.1, links: [{ from: 'c1', to: 'n1', latency: { minMs: 9, maxMs: 10 } }] },
      disk: { syncMs: [2, 3] },
    });
    expect(file.violation?.kind).toBe('assertion');
    const again = replay(toys, parseReplay(encodeReplay(file)));
    expect([again.sameViolation, again.sameTrace]).toEqual([true, true]);
  });

  it('of a passing run has no violation', () => {
    const file = recordReplay(toys, { seconds: 1, faults: [] });
    expect(file.violation).toBeUndefined();
    expect(replay(toys, file)).toMatchObject({ sameViolation: true, sameTrace: true });
  });

  it('shows the first record that differs', () => {
    const file = failing();
    const trace = file.trace.with(3, { ...(file.trace[3] as (typeof file.trace)[number]), at: 1 });
    const { sameTrace, difference } = replay(toys, { ...file, trace });
    expect(sameTrace).toBe(false);
    expect(difference).toMatchObject({ index: 3, recorded: expect.stringContaining('"at":1') });
    const shorter = replay(toys, { ...file, trace: file.trace.slice(0, -1) });
    expect(shorter.difference).toMatchObject({ index: file.trace.length - 1, replayed: expect.any(String) });
    expect(shorter.difference).not.toHaveProperty('recorded');
  });

  it('reports when the replayed violation differs', () => {
    const { violation, ...file } = failing();
    expect(replay(toys, file).sameViolation).toBe(false);
    expect(violation && replay(toys, { ...file, violation: { ...violation, atMs: 1 } }).sameViolation).toBe(false);
  });

  it('of another protocol is refused', () => {
    expect(() => replay(toys, { ...failing(), protocol: 'raft' })).toThrow(
      expect.objectContaining({ code: 'REPLAY_PROTOCOL' }),
    );
  });

  it.each([
    ['no JSON', () => '{', 'REPLAY_INVALID', /not valid JSON/],
    ['nothing', () => 'null', 'REPLAY_INVALID', /The replay file is invalid/],
    ['a field missing', (text: string) => text.replace('"seed"', '"sead"'), 'REPLAY_INVALID', /seed/],
    ['an older version', (text: string) => text.replace('"version": 2', '"version": 0'), 'REPLAY_VERSION', /version 0/],
    [
      'a network that cannot be',
      (text: string) => text.replace('"schedule"', '"network": { "bytesPerSecond": -1 }, "schedule"'),
      'REPLAY_INVALID',
      /network\.bytesPerSecond/,
    ],
    ['a bad schedule', (text: string) => text.replace('"forMs"', '"for"'), 'SCHEDULE_INVALID', /forMs/],
  ])('that is damaged is refused, naming the part: %s', (_, damage, code, part) => {
    const text = damage(encodeReplay(failing()));
    expect(() => parseReplay(text)).toThrow(expect.objectContaining({ code }));
    expect(() => parseReplay(text)).toThrow(part);
  });
});

describe('a test generated from a replay file', () => {
  it('asserts that the recorded schedule causes no violation', () => {
    const text = asTest(failing(), { module: './toys.mjs' });
    expect(text).toContain("import { specification } from './toys.mjs';");
    expect(text).toContain("it('keeps One Leader with seed 1', { timeout: 0 }, () => {");
    expect(text).toContain('expect(violations).toEqual([]);');
    expect(text).toMatch(/schedule: \[\{ kind: '\w+', atMs: \d+/);
  });

  it('escapes control characters, and keeps the exact name of the property', () => {
    const property = 'a\nb\x1b[2J\x9b\u202e';
    const violation = { property, kind: 'always', atMs: 1, message: property } as const;
    const text = asTest({ ...failing(), mutant: 'fragile', violation });
    expect(text.replaceAll('\n', '')).not.toMatch(/[\p{Cc}\u202e]/u);
    expect(text).toContain("toContain('a\\nb\\u001b[2J\\u009b\\u202e')");
  });

  it('asserts that a mutant still violates the recorded property', () => {
    const file = recordReplay(toys, { simulation: 'registers', mutant: 'fragile', faults: [], seconds: 30 });
    const text = asTest(file);
    expect(text).toContain("from '@synod/machines/toys'");
    expect(text).toContain("mutant: 'fragile'");
    expect(text).toContain(`toContain('${file.violation?.property}')`);
  });

  it('runs in a separate project, and fails while the property is violated', {
    tags: 'exhaustive',
  }, async () => {
    const healthy = recordReplay(toys, { seconds: 1, faults: [] });
    const mutant = recordReplay(toys, { simulation: 'registers', mutant: 'fragile', faults: [], seconds: 30 });
    const outcomes = await runTests({ broken: failing(), healthy, mutant });
    expect(outcomes).toEqual({
      broken: { title: 'keeps One Leader with seed 1', status: 'failed', says: expect.stringContaining('One Leader') },
      healthy: { title: 'keeps what it promises with seed 1', status: 'passed', says: '' },
      mutant: { title: expect.stringMatching(/^finds mutant fragile with seed 1: /), status: 'passed', says: '' },
    });
  });

  it('does not expect a violation from a mutant that caused none', () => {
    const { violation: _, ...file } = recordReplay(toys, { simulation: 'registers', mutant: 'fragile', seconds: 0.1 });
    expect(asTest(file)).toContain("it('keeps what it promises with seed 1'");
  });
});

it('a run that ends just before its violation still fails as a test', () => {
  const file = failing();
  const violation = file.violation as Violation;
  const options = { ...optionsOfReplay(file), seconds: (violation.atMs - 1) / 1_000 };
  expect(resimulate(toys, violation, options).violations).toMatchObject([{ property: violation.property }]);
});
