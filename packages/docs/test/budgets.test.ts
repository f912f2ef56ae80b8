import { expect, it } from 'vitest';
import { read } from '../src/pages.ts';
import { pageFiles } from '../src/paths.ts';

/** The words that each part may have, code included. A file belongs to the first part that matches it. */
const BUDGETS: readonly { part: string; files: RegExp; words: number }[] = [
  { part: 'the book', files: /^packages\/docs\/book\//, words: 44_632 },
  { part: 'speed', files: /^packages\/docs\/reference\/speed/, words: 1_083 },
  { part: 'the reference', files: /^packages\/docs\/reference\/|^SECURITY/, words: 36_535 },
  { part: 'the protocols', files: /^machines\/(?!ADD-A-PROTOCOL)|^packages\/experiments\//, words: 29_205 },
  { part: 'the error codes', files: /^packages\/cli\/ERRORS/, words: 14_205 },
  { part: 'the changelog', files: /^CHANGELOG/, words: 6_690 },
  { part: 'the READMEs, and the pages for contributors', files: /^/, words: 17_150 },
];

const pages = pageFiles().map((file) => ({
  budget: BUDGETS.find(({ files }) => files.test(file)),
  words: read(file).trim().split(/\s+/).length,
}));
const sum = (all: readonly { words: number }[]) => all.reduce((total, { words }) => total + words, 0);

// To make room, remove a topic, or move a rule to its message or its option's comment. Do not compress sentences.
it.for(BUDGETS)('$part has at most $words words', (budget) => {
  const words = sum(pages.filter((page) => page.budget === budget));
  expect(words).toBeGreaterThan(budget.words / 2);
  expect(words).toBeLessThanOrEqual(budget.words);
});

it('the budgets add up to at most 150,000 words, with 500 for the READMEs among the tests', () => {
  expect(sum(BUDGETS) + 500).toBeLessThanOrEqual(150_000);
});
