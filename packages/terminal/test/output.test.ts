import { SynodError } from '@synod/protocol';
import { expect, it } from 'vitest';
import { countWithNoun, EXIT, exitCode, formatCount, formatTable, shellQuote } from '../src/output.ts';

it('the exit status tells invalid input, a failure, an unknown outcome and a missing cluster apart', () => {
  const errors = [
    new SynodError('PORT_IN_USE', ''),
    new SynodError('KV_REVISION_MISMATCH', ''),
    new SynodError('KV_NO_LEADER', '', { definite: false }),
    new SynodError('KV_NO_LEADER', ''),
  ];
  expect(errors.map(exitCode)).toEqual([EXIT.usage, EXIT.failed, EXIT.unknown, EXIT.unreachable]);
});

it('a table aligns its columns, without trailing spaces', () => {
  const rows = [
    ['node', 'role'],
    ['n1', 'follower'],
  ];
  expect(formatTable(rows, () => undefined)).toBe('node  role\nn1    follower');
});

it('counts have a plural and thousands separators', () => {
  expect([countWithNoun(1, 'test'), countWithNoun(1_200, 'test')]).toEqual(['1 test', '1,200 tests']);
});

it.each([0, 999, 1_000, -1_234, -123_456, 1_234_567, 2 ** 53, 1e21, Infinity, NaN])(
  '%d is written as in English',
  (count) => {
    expect(formatCount(count)).toBe(count.toLocaleString('en'));
  },
);

it('a word is quoted if a shell would interpret it', () => {
  expect(['app.ts#door', '$HOME', "it's"].map(shellQuote)).toEqual(['app.ts#door', "'$HOME'", "'it'\\''s'"]);
});

it('an internal error exits with status 70', () => {
  const errors = [new RangeError(''), new SynodError('INTERNAL', ''), new SynodError('VALIDATOR_FAILED', '')];
  expect(errors.map(exitCode)).toEqual([70, 70, 70]);
});
