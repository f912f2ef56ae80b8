import type { Address } from '@synod/protocol';
import { createEngine } from '@synod/statechart';
import type { AnyMachineSnapshot, EventObject } from 'xstate';
import type { NtpContext, NtpInput } from '../context.ts';
import { errorBound, ntp, read } from '../index.ts';
import type { Response } from '../messages.ts';

const engine = createEngine(ntp.machine);

/** A server's behaviour at a given time. Default: a primary server that answers correctly and at once. */
export interface Answer extends Partial<Omit<Response, 'type'>> {
  /** The delays of the request and of the response. */
  readonly delays?: readonly [number, number];
  /** How far its clock is ahead. */
  readonly ahead?: number;
}

/** A clock whose host's clock is right, and the servers that it asks. */
export class Clock {
  #snapshot: AnyMachineSnapshot;
  readonly #servers: Readonly<Record<string, (at: number) => Answer>>;
  #nextPollAt = 0;
  at = 0;
  /** Requests by server. */
  readonly asked: Record<string, number> = {};
  /** The offset of each clock step. */
  readonly steps: number[] = [];

  constructor(servers: Readonly<Record<string, (at: number) => Answer>>, input: Partial<NtpInput> = {}) {
    this.#servers = servers;
    const names = Object.keys(servers);
    this.#snapshot = engine.initial({ self: 'ntp@me', seed: 1, servers: names, ...input }).snapshot as never;
  }

  get state(): unknown {
    return this.#snapshot.value;
  }

  get context(): NtpContext {
    return this.#snapshot.context;
  }

  /** The clock's actual error and its error bound. */
  get error(): number {
    return read(this.context.clock, this.at) - this.at;
  }

  get bound(): number {
    return errorBound(this.context, this.at);
  }

  take(event: EventObject): readonly Address[] {
    const { snapshot, effects } = engine.step(this.#snapshot as never, event);
    this.#snapshot = snapshot as never;
    const to: Address[] = [];
    for (const effect of effects) {
      if (effect.kind === 'send') to.push(...effect.to);
      if (effect.kind === 'setTimer') this.#nextPollAt = this.at + effect.delayMs;
      if (effect.kind === 'emit') this.steps.push((effect.event as unknown as { offset: number }).offset);
    }
    return to;
  }

  /** Runs polls until the given time. */
  run(untilSeconds: number): this {
    while (this.#nextPollAt <= untilSeconds * 1_000) {
      const sentAt = this.#nextPollAt;
      this.at = sentAt;
      const t1 = read(this.context.clock, sentAt);
      for (const from of this.take({ type: 'poll', at: sentAt } as EventObject)) {
        const name = from.slice('ntp@'.length);
        this.asked[name] = (this.asked[name] ?? 0) + 1;
        const { delays: [there, back] = [0, 0], ahead = 0, ...said } = this.#servers[name]?.(sentAt) ?? {};
        this.at = Math.max(this.at, sentAt + there + back);
        this.take({
          ...{
            type: 'Response',
            from,
            at: sentAt + there + back,
            stratum: 1,
            refid: 'GPS',
            rootDelay: 0,
            rootDispersion: 0,
          },
          ...{ origin: t1, receive: sentAt + there + ahead, transmit: sentAt + there + ahead, ...said },
        } as EventObject);
      }
    }
    this.at = untilSeconds * 1_000;
    return this;
  }
}
