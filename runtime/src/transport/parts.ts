// A large message of a session travels in parts, so that other frames can pass between them. The parts are slices of
// the batch frame that holds only this message. A connection carries the parts of one frame at a time.

import { SynodError } from '@synod/protocol';
import { joined } from '#platform';
import { encodeBatch, encodePart, type Frame, type Hello, type PartFrame } from './codec.ts';
import { unexpectedFrameError } from './endings.ts';
import { readFrame } from './frame-reader.ts';
import type { OutgoingEnvelope } from './send-queue.ts';

/** No part but the last is shorter, so that a peer cannot make this node keep millions of them. */
const MIN_PART_BYTES = 512;

/** 0.9 is the only release with this wire version that knows no parts. */
export const knowsParts = (hello: Hello | undefined): boolean => hello?.release.startsWith('0.9.') === false;

/** Cuts the frame of one message into parts. */
export class FrameCutter {
  readonly item: OutgoingEnvelope;
  readonly #maxBytes: number;
  #rest: Uint8Array;

  constructor(item: OutgoingEnvelope, maxFrameBytes: number) {
    this.item = item;
    this.#maxBytes = Math.floor(maxFrameBytes / 2);
    this.#rest = encodeBatch([item.bytes]);
  }

  get isDone(): boolean {
    return this.#rest.length === 0;
  }

  /** Returns the frame of the next part, which has about `wanted` bytes. */
  next(wanted: number): Uint8Array {
    const bytes = this.#rest.subarray(0, Math.max(MIN_PART_BYTES, Math.min(wanted, this.#maxBytes)));
    this.#rest = this.#rest.subarray(bytes.length);
    return encodePart(bytes, this.isDone);
  }
}

/** Joins the parts that a connection receives. */
export class FrameJoiner {
  readonly #maxBytes: number;
  readonly #parts: Uint8Array[] = [];
  #bytes = 0;

  constructor(maxFrameBytes: number) {
    this.#maxBytes = maxFrameBytes;
  }

  /** Returns the frame that a part completes, or the error that ends the connection. */
  take({ bytes, isLast }: PartFrame): Frame | SynodError | undefined {
    if (!isLast && bytes.length < MIN_PART_BYTES) return unexpectedFrameError('FRAME_MALFORMED', 'too short a part');
    this.#parts.push(bytes);
    this.#bytes += bytes.length;
    if (!isLast && this.#bytes <= this.#maxBytes) return undefined;
    this.#bytes = 0;
    const frame = readFrame(joined(this.#parts.splice(0)), this.#maxBytes, false);
    const isValid = frame instanceof SynodError || frame.kind === 'batch';
    return isValid ? frame : unexpectedFrameError('FRAME_MALFORMED', `a ${frame.kind} in parts`);
  }
}
