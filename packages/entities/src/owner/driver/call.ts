import type { PromiseStart } from '@synod/statechart/internal/host';
import type { RowView } from '../context.ts';
import { copyData } from './copy.ts';

/**
 * One call of a promise's function. It has a signal of its own, so that it can go on while its machine is restored on
 * the same host. An abort could leave it unknown whether the call has succeeded.
 */
export class PromiseCall {
  readonly result: Promise<unknown>;
  readonly shard: number;
  /** A copy, because a step that is not stored may change the output in place. */
  success: { readonly output: unknown } | undefined;
  readonly #host: RowView['host'];
  #controller: AbortController | undefined;
  /** Whether it has used `self`, `system` or `emit`, which end with its machine. */
  #isBound = false;
  #hasLostMachine = false;
  #isAborted = false;
  #hasEnded = false;

  constructor({ host, location }: RowView, start: PromiseStart) {
    this.#host = host;
    this.shard = location.shard;
    const get = (args: object, field: string | symbol) => {
      if (field === 'signal') return this.#signalFor(start);
      this.#isBound ||= field !== 'input';
      return Reflect.get(args, field);
    };
    this.follow(start);
    this.result = Promise.resolve(start.create(new Proxy(start.args, { get })));
    this.result.then(
      (output) => this.#end({ output: copyData(output) }),
      () => this.#end(),
    );
  }

  /** Whether it still runs, and cannot have noticed an interruption. */
  get maySucceed(): boolean {
    return !this.#hasEnded && !(this.#isAborted && this.#controller) && !(this.#hasLostMachine && this.#isBound);
  }

  /** Ties the call to the actor that waits for its result. */
  follow({ args, hasMachineEnded }: PromiseStart): void {
    args.signal.addEventListener('abort', () => {
      this.#hasLostMachine = true;
      if (hasMachineEnded() && this.maySucceed && this.#host.serves(this.shard)) this.#host.detachedCalls.add(this);
      else this.abort();
    });
  }

  abort(): void {
    this.#host.detachedCalls.delete(this);
    this.#isAborted = true;
    if (!this.#hasEnded) this.#controller?.abort();
  }

  #signalFor({ guard }: PromiseStart): AbortSignal {
    if (this.#controller) return this.#controller.signal;
    this.#controller = new AbortController();
    guard(this.#controller.signal);
    if (this.#isAborted) this.#controller.abort();
    return this.#controller.signal;
  }

  #end(success?: PromiseCall['success']): void {
    if (this.maySucceed) this.success = success;
    this.#hasEnded = true;
    this.#host.detachedCalls.delete(this);
  }
}
