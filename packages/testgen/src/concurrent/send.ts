import type { Outcome } from '../play/results.ts';
import type { ClientCommand } from '../steps/race.ts';
import { asRecord } from '../values/as-record.ts';
import { deepCopy } from '../values/deep-copy.ts';
import { realTime } from '../values/real-time.ts';

/** A command that a client has sent. It has no `outcome` if it has timed out, or is still running. */
export interface Call {
  readonly command: ClientCommand;
  readonly invokedAt: number;
  returnedAt?: number;
  outcome?: Outcome;
}

/**
 * Whether an error, or its cause, is that of `AbortSignal.timeout`,
 * Playwright or a client that follows their convention.
 */
export const isTimeout = (error: unknown): boolean =>
  [error, asRecord(error).cause].some((each) => asRecord(each).name === 'TimeoutError');

/** Sends the commands of all clients, and records their calls. */
export class CallLog {
  /** In the order of invocation. */
  readonly calls: Call[] = [];
  readonly #begun = realTime.now();
  #microseconds = -1;

  /** Milliseconds since the log began. No two times are equal, so they keep the exact order of calls and answers. */
  now(): number {
    this.#microseconds = Math.max(this.#microseconds + 1, Math.round((realTime.now() - this.#begun) * 1_000));
    return this.#microseconds / 1_000;
  }

  /** A client stops after a timeout, because its next command might overtake the unanswered one. */
  async sendAll(commands: readonly ClientCommand[], send: (command: ClientCommand) => unknown): Promise<void> {
    const sendOwn = async (client: number) => {
      for (const command of commands.filter((each) => each.client === client)) {
        if (command.delayMs !== undefined) await pause(command.delayMs);
        for (let left = command.ticks ?? 0; left > 0; left--) await undefined;
        const call: Call = { command, invokedAt: this.now() };
        this.calls.push(call);
        try {
          const value = send(command);
          // Awaiting a synchronous result would record an overlap that did not happen.
          call.outcome = { threw: false, value: typeof asRecord(value).then === 'function' ? await value : value };
        } catch (value) {
          if (isTimeout(value)) return;
          call.outcome = { threw: true, value };
        }
        call.returnedAt = this.now();
        // A later command may change the object that this one has returned.
        if (!call.outcome.threw) call.outcome = { threw: false, value: deepCopy(call.outcome.value) };
      }
    };
    await Promise.all([...new Set(commands.map(({ client }) => client))].map(sendOwn));
  }
}

/** Waits more precisely than a timer, which counts whole milliseconds. */
async function pause(ms: number): Promise<void> {
  const end = realTime.now() + ms;
  if (ms >= 2) await realTime.sleep(ms - 1);
  do await realTime.nextTurn();
  while (realTime.now() < end);
}

/** Returns the pairs of answered calls that were running at the same time. */
export function overlapsOf(calls: readonly Call[]): readonly (readonly [Call, Call])[] {
  const answered = calls.filter(({ outcome }) => outcome);
  return answered.flatMap((first, at) =>
    answered.slice(at + 1).flatMap((later) => (later.invokedAt < Number(first.returnedAt) ? [[first, later]] : [])),
  );
}
