/** @module-tag slow */

import { describe, expect, it } from 'vitest';
import { describeError, SynodError } from '../src/base/errors.ts';

describe('describeError', () => {
  it.each([
    { what: 'an error', error: new Error('no'), line: 'no' },
    { what: 'a coded error', error: new SynodError('NO', 'not now'), line: 'NO: not now' },
    { what: 'several errors without a message', error: new AggregateError([new Error('no')]), line: 'no' },
    { what: 'a text', error: 'no', line: 'no' },
    { what: 'nothing', error: undefined, line: 'undefined' },
    { what: 'a value that cannot become a string', error: Object.create(null), line: 'an error that cannot be told' },
    {
      what: 'an error whose message is none',
      error: Object.assign(new Error(), { message: { code: 1 } }),
      line: '[object Object]',
    },
    {
      what: 'what refuses to be told',
      error: {
        toString: () => {
          throw new Error('no');
        },
      },
      line: 'an error that cannot be told',
    },
  ])('describes $what', ({ error, line }) => {
    expect(describeError(error)).toBe(line);
  });
});
