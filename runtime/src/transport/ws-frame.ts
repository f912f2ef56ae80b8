import { Buffer } from 'node:buffer';
import { randomFillSync } from 'node:crypto';

/** Up to this length, a copy of the payload costs less than a second buffer in the system call. */
export const SMALL_FRAME_BYTES = 4_000;

const FINAL_BINARY = 0x82;
const MASKED = 0x80;

/** The length value which means that the real length follows in two bytes. */
const TWO_BYTES = 126;

const masks = new Int32Array(2_048);
let used = masks.length;

function nextMask(): number {
  if (used === masks.length) {
    randomFillSync(masks);
    used = 0;
  }
  return masks[used++] as number;
}

/**
 * Builds a binary frame (RFC 6455, 5.2) in one buffer, for a payload of at most `SMALL_FRAME_BYTES`.
 * `ws` uses two buffers and masks byte by byte, which costs a tenth of the time of a small message.
 */
export function encodeSmallFrame(payload: Uint8Array, isMasked: boolean): Buffer {
  const { length } = payload;
  const start = (length < TWO_BYTES ? 2 : 4) + (isMasked ? 4 : 0);
  const frame = Buffer.allocUnsafe(start + length);
  frame[0] = FINAL_BINARY;
  frame[1] = Math.min(length, TWO_BYTES) | (isMasked ? MASKED : 0);
  if (length >= TWO_BYTES) frame.writeUInt16BE(length, 2);
  frame.set(payload, start);
  if (isMasked) mask(new DataView(frame.buffer, frame.byteOffset + start - 4, 4 + length));
  return frame;
}

/** Writes a new key into the first four bytes, and masks the rest with it. */
function mask(view: DataView): void {
  const key = nextMask();
  const end = view.byteLength;
  view.setInt32(0, key, true);
  let at = 4;
  for (; at + 4 <= end; at += 4) view.setInt32(at, view.getInt32(at, true) ^ key, true);
  for (; at < end; at++) view.setUint8(at, view.getUint8(at) ^ view.getUint8(at & 3));
}
