import { SynodError } from '@synod/protocol';
import type { Timer } from '@synod/runtime';
import type { DrivenPromise } from '@synod/runtime/internal/hosting';
import { isMap, isSet } from '@synod/statechart/internal';
import { copyData } from '@synod/statechart/internal/host';
import type { RowView } from '../context.ts';
import { type AttachReporter, beginProgress } from './report.ts';

/** Whether a value has a function, as each actor does. */
function hasFunction(value: unknown): boolean {
  const parts = new Set([value]);
  for (const part of parts) {
    if (typeof part === 'function') return true;
    if (typeof part !== 'object' || part === null || ArrayBuffer.isView(part)) continue;
    const isCollection = isMap(part) || isSet(part);
    for (const each of isCollection ? part : Object.values(part)) parts.add(each);
  }
  return false;
}

/**
 * One call of a promise's function. It has a signal of its own, so that it can go on while its machine is restored on
 * the same host. An abort could leave it unknown whether the call has succeeded.
 */
export class PromiseCall {
  /** It rejects when the call times out. The function may end later. */
  readonly result: Promise<unknown>;
  readonly ended: Promise<void>;
  readonly shard: number;
  /** Its error, unless an abort may have caused that. It is cleared once a policy has counted it. */
  failure: { readonly error: unknown } | undefined;
  readonly #host: RowView['host'];
  readonly #start: DrivenPromise;
  /** A copy, because a step that is not stored may change the output in place. */
  #success: { readonly output: unknown } | undefined;
  #lastEvent: ReturnType<DrivenPromise['lastEvent']>;
  #controller: AbortController | undefined;
  #timer: Timer | undefined;
  #timeout: SynodError | undefined;
  /** Whether it has used `self`, `system` or `emit`. */
  #hasUsedScope = false;
  #hasLostMachine = false;
  #isAborted = false;
  #hasEnded = false;

  constructor(row: RowView, run: string, start: DrivenPromise, timeoutMs: number | undefined) {
    const { host, location } = row;
    this.#host = host;
    this.#start = start;
    this.shard = location.shard;
    const attachReporter = beginProgress(row, run, start);
    const get = (args: object, field: string | symbol) => {
      if (field === 'signal') return this.#signalFor(start, attachReporter);
      this.#hasUsedScope ||= field !== 'input';
      return Reflect.get(args, field);
    };
    this.follow(start);
    const result = Promise.resolve(start.create(new Proxy(start.args, { get })));
    this.ended = result.then(
      (output) => this.#end({ output: copyData(output) }),
      (error: unknown) => {
        if (this.maySucceed && !this.#isAborted) this.failure = { error };
        this.#end();
      },
    );
    this.result = !timeoutMs || this.#isAborted ? result : this.#limit(result, timeoutMs, row.label);
  }

  /** Its result. That is incomplete, and so missing, until the events that it may have sent are stored. */
  get success(): { readonly output: unknown } | undefined {
    const lacksEvents = this.#lastEvent && !this.#lastEvent.step?.isStored && this.#isBound;
    return lacksEvents ? undefined : this.#success;
  }

  /** Whether it can reach the actors of its machine. A restored machine has other ones. */
  get #isBound(): boolean {
    return this.#hasUsedScope || hasFunction(this.#start.args.input);
  }

  /** Whether it still runs, and cannot have noticed an interruption or a timeout. */
  get maySucceed(): boolean {
    return !this.#hasEnded && !(this.#isAborted && this.#controller) && !(this.#hasLostMachine && this.#isBound);
  }

  /** Ties the call to the actor that waits for its result. */
  follow({ args, hasMachineEnded }: DrivenPromise): void {
    args.signal.addEventListener('abort', () => {
      this.#hasLostMachine = true;
      const goesOn = hasMachineEnded() && this.maySucceed && !this.#timeout && this.#host.serves(this.shard);
      if (goesOn) this.#host.detachedCalls.add(this);
      else this.abort();
    });
  }

  abort(): void {
    this.#host.detachedCalls.delete(this);
    this.#isAborted = true;
    this.#timer?.cancel();
    if (!this.#hasEnded) this.#controller?.abort(this.#timeout);
  }

  #limit(result: Promise<unknown>, timeoutMs: number, label: string): Promise<unknown> {
    const { context } = this.#host;
    const promise = `The promise "${this.#start.actor.src}" of ${label}`;
    return new Promise((resolve, reject) => {
      const timeOut = () => {
        const text = `${promise} has not ended within ${timeoutMs} ms. It may still take effect.`;
        this.#timeout = new SynodError('ENTITY_PROMISE_TIMEOUT', text, { definite: false });
        this.failure = { error: this.#timeout };
        context.onCallTimeout?.();
        reject(this.#timeout);
        this.abort();
      };
      this.#timer = context.clock.setTimer(timeOut, timeoutMs);
      result.then((output) => {
        if (!this.#timeout) return resolve(output);
        context.warn('ENTITY_PROMISE_TIMEOUT', `${promise} has succeeded after its timeoutMs of ${timeoutMs}.`);
      }, reject);
    });
  }

  #signalFor({ guard }: DrivenPromise, attachReporter: AttachReporter): AbortSignal {
    if (this.#controller) return this.#controller.signal;
    this.#controller = new AbortController();
    guard(this.#controller.signal);
    attachReporter(this.#controller.signal, () => this.#hasEnded);
    if (this.#isAborted) this.#controller.abort(this.#timeout);
    return this.#controller.signal;
  }

  #end(success?: PromiseCall['success']): void {
    if (this.maySucceed) this.#success = success;
    this.#lastEvent = this.#start.lastEvent();
    this.#hasEnded = true;
    this.#timer?.cancel();
    this.#host.detachedCalls.delete(this);
  }
}
