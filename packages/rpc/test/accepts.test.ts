import fc from 'fast-check';
import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { compileFastCheck } from '../src/accepts.ts';
import { TO_CLIENT_SCHEMAS, TO_SERVER_SCHEMAS } from '../src/wire.ts';

const ID = { activity: 'a-1', seq: 7 };
const FRAMES: Record<string, unknown>[] = [
  { type: 'Call', ...ID, procedure: 'add', binding: 'b.1', timeoutMs: 0.5, repeated: true, window: 64, value: [1] },
  { type: 'Result', ...ID, items: 0, error: { code: 'E', message: '', ran: 'no', details: { a: 1 } }, value: null },
  { type: 'Item', ...ID, index: 0, trace: { from: 'callee@n1', clock: { n1: 1 } } },
  { type: 'Probe', ...ID, received: 3 },
  { type: 'Bound', ...ID, binding: 'b.1' },
  { type: 'Hello', version: 1, interface: 'calc' },
];
const NUMBERS = [-1, -0, 0, 0.5, 1, 64, 65, 2 ** 53 - 1, 2 ** 53, Number.NaN, Number.POSITIVE_INFINITY];
const OTHERS = [undefined, null, true, '', '1', 'x'.repeat(128), 'x'.repeat(129), [], [1], {}, new Uint8Array(1)];

describe.each(FRAMES)('the fast validator for $type frames', (frame) => {
  const schema = { ...TO_SERVER_SCHEMAS, ...TO_CLIENT_SCHEMAS }[frame.type as string] as v.GenericSchema;
  const accepts = compileFastCheck(schema);
  const keys = [...Object.keys(frame), 'other', 'constructor'];

  it('accepts a valid frame', () => {
    expect([accepts(frame), v.is(schema, frame)]).toEqual([true, true]);
  });

  it('accepts no frame that Valibot refuses', () => {
    const without = keys.map((key) => Object.fromEntries(Object.entries(frame).filter(([name]) => name !== key)));
    const values = [...NUMBERS, ...OTHERS, ...fc.sample(fc.anything(), { numRuns: 50 })];
    const changed = keys.flatMap((key) => values.map((value) => ({ ...frame, [key]: value })));
    expect([...without, ...changed, ...values].filter((each) => accepts(each) && !v.is(schema, each))).toEqual([]);
  });
});

it('unsupported schemas fall back to Valibot', () => {
  const accepts = compileFastCheck(v.strictObject({ mail: v.pipe(v.string(), v.email()) }));
  expect([accepts({ mail: 'a@example.com' }), accepts({ mail: 'a' })]).toEqual([true, false]);
});
