/** @module-tag slow */

import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, assign, createMachine } from 'xstate';
import {
  ADAPTER_COVERAGE,
  createPayloads,
  createSubject,
  failingTests,
  type GenerateOptions,
  generateTests,
  writeTests,
} from '../../src/index.ts';
import { differsOnlyInComments, readPreviousFile } from '../../src/previous/file.ts';
import { actor } from '../../src/values/instance.ts';
import { returns } from '../../src/values/returns.ts';
import { article } from './article.ts';

function generate(machine: AnyStateMachine, options: GenerateOptions = {}, text: unknown = 'long '.repeat(30)) {
  const payloads = createPayloads(machine, { events: { SUBMIT: [{ text }] } });
  const suite = generateTests(machine, { ...options, payloads });
  return { ...suite, ...writeTests(suite, { module: './article.ts', name: 'article', previous: options.previous }) };
}

/** The constants and tests of a file. */
const blocksOf = (source: string) => source.trim().split('\n\n').slice(1);

describe.each([
  ['without an adapter', {}, []],
  ['with an adapter', { coverage: ADAPTER_COVERAGE }, ['exhaustive']],
] as const)('generating a file again, %s', (_, options, tags) => {
  it('keeps the tests that a new transition does not concern, and covers as much', { tags: [...tags] }, async () => {
    const previous = generate(article(), options).source;
    expect(generate(article(), { ...options, previous }).source).toBe(previous);
    const changed = article({ draft: { SKIP: 'accepted' } });
    const fresh = generate(changed, options);
    const next = generate(changed, { ...options, previous });
    // The other states now refuse SKIP.
    const lostIn = (source: string) =>
      blocksOf(previous).filter((block) => !source.includes(block) && !block.startsWith("describe('refusals"));
    expect(lostIn(fresh.source)).not.toEqual([]);
    expect(lostIn(next.source)).toEqual([]);
    expect(next.source).toContain("{ send: { type: 'SKIP' }, state: 'accepted' }");
    expect(next.coverage).toEqual(fresh.coverage);
    expect(await failingTests(createSubject(changed), next.tests)).toEqual([]);
    expect(generate(changed, { ...options, previous: next.source }).source).toBe(next.source);
  });

  it('drops cases and events that no longer exist', { tags: [...tags] }, () => {
    const previous = generate(article({ draft: { SKIP: 'accepted' } }), options, 'outdated').source;
    expect(generate(article(), { ...options, previous }).source).not.toMatch(/outdated|SKIP/);
  });
});

it.each([{ limit: 500 }, { limit: 2000 }, { review: { REJECT: 'public' } }])(
  'replaces the tests that %j outdates',
  (change) => {
    const previous = generate(article()).source;
    expect(generate(article(change), { previous }).source).toBe(generate(article(change)).source);
  },
);

it('reads the values of a file back', () => {
  const text = [
    new Map([[-1n, new Set([new Date(5)])]]),
    /a/g,
    Number.NaN,
    -Infinity,
    undefined,
    null,
    '\u202e',
    new Uint8Array([1]),
    Object.assign(new TypeError('x'), { code: 1 }),
    { 'a-b': returns(1) },
    actor('parent'),
  ];
  const { source } = generate(article(), {}, text);
  expect(readPreviousFile(source).tests[0]?.stimuli[0]).toEqual({ send: { type: 'SUBMIT', text } });
  expect(generate(article(), { previous: source }, text).source).toBe(source);
});

it.each(['\n<<<<<<< HEAD\n', "String('gone')"])('replaces a file with %j in it', (edit) => {
  const { source } = generate(article());
  const previous = source.replace("'gone'", edit);
  expect(readPreviousFile(previous).tests).toEqual([]);
  expect(generate(article(), { previous }).source).toBe(source);
});

it('keeps the tests of history whose waits are optional', { tags: 'exhaustive' }, () => {
  const offer = (on = {}) =>
    createMachine({
      context: () => ({ until: Date.now() + 5000, isLate: false }),
      initial: 'open',
      states: {
        open: {
          on: {
            SUBMIT: { actions: assign({ isLate: ({ context }) => Date.now() > context.until }), target: 'taken' },
            END: 'over',
          },
        },
        taken: { on },
        over: {},
      },
    });
  const again = (on: object, previous = '') => generate(offer(on), { coverage: ADAPTER_COVERAGE, previous }).source;
  const timed = (source: string) => blocksOf(source).filter((block) => /^describe\('history.*optional/s.test(block));
  const previous = again({});
  const next = again({ LEAVE: 'over' }, previous);
  expect(timed(previous)).not.toEqual([]);
  expect(timed(next)).toEqual(expect.arrayContaining(timed(previous)));
  expect(again({ LEAVE: 'over' }, next)).toBe(next);
});

it.each([
  [true, 'f(1); // one', '/* two */ f(/* three */ 1);'],
  [true, 'const a = [1] satisfies Step;\n// Covered: 1.', 'const a = [1] satisfies Step;'],
  [false, "f('https://a.test');", "f('https://b.test');"],
  [false, "f('/* a */');", "f('/* b */');"],
  [false, 'f(`\n// a`);', 'f(`\n// b`);'],
  [false, 'f(/[//]a/);', 'f(/[//]b/);'],
  [false, 'f(1);', '// f(1);'],
  [false, 'f(1); /* never closed', 'f(1);'],
])('differsOnlyInComments gives %s for %j and %j', (expected, previous, source) => {
  expect(differsOnlyInComments(previous, source)).toBe(expected);
});

it('reads the tests of a file that has a comment after each statement', () => {
  const { source } = generate(article());
  const { tests } = readPreviousFile(source);
  expect(source).toMatch(/ satisfies \w+;$/m);
  expect(tests).not.toEqual([]);
  expect(readPreviousFile(source.replaceAll(/;$/gm, '; // reviewed')).tests).toEqual(tests);
});
