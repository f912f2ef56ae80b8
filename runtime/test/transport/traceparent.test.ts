import type { Envelope } from '@synod/protocol';
import { unpack } from 'msgpackr';
import { expect, it } from 'vitest';
import { decodeFrame, encodeBatch, encodeEnvelope } from '../../src/transport/codec.ts';

const plain: Envelope = { id: 'n1:7', from: 'a@n1', to: 'b@n2', message: { type: 'Ping' }, clock: { n1: 7 } };
const traced = { ...plain, traceparent: '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01' };

it('a traceparent arrives beside the id that was sent', () => {
  const frame = decodeFrame(encodeBatch([plain, traced].map((each) => encodeEnvelope(each))), 1_000);
  expect(frame).toStrictEqual({ kind: 'batch', envelopes: [plain, traced] });
});

it('a traceparent has its own field on the wire', () => {
  expect(unpack(encodeEnvelope(traced))).toStrictEqual(traced);
});
