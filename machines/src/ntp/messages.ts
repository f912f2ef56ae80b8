import type { Received } from '@synod/protocol';
import * as v from 'valibot';

// Times are milliseconds; in a packet they are the RFC's timestamps of 64 bits.

const time = v.pipe(v.number(), v.finite());
const span = v.pipe(v.number(), v.finite(), v.minValue(0));

/** Request: client → server (§8). It asks for the time. `transmit` is T1. */
export const request = v.object({ type: v.literal('Request'), transmit: time });

/**
 * Response: server → client (§8). `origin` is T1, `receive` T2 and `transmit` T3.
 * With stratum 0 there is no time: `refid` says why.
 */
export const response = v.object({
  type: v.literal('Response'),
  stratum: v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(255)),
  refid: v.pipe(v.string(), v.maxLength(300)),
  rootDelay: span,
  rootDispersion: span,
  origin: time,
  receive: time,
  transmit: time,
});

export type Request = v.InferOutput<typeof request>;
export type Response = v.InferOutput<typeof response>;
export type NtpMessage = Request | Response;

/** Time to ask the servers again. */
interface Poll {
  readonly type: 'poll';
  readonly at: number;
}

/** The combined measurement of the selected servers (§11.2). */
export interface Update {
  readonly type: 'update';
  readonly at: number;
  /** θ: how far the clock is behind. */
  readonly offset: number;
  readonly stratum: number;
  readonly refid: string;
  readonly rootDelay: number;
  readonly rootDispersion: number;
}

export type NtpEvent = Received<NtpMessage> | Poll | Update;
