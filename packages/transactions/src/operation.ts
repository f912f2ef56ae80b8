import { type Address, actorOf, isSynodError, nodeOf } from '@synod/protocol';
import { Call, type CallDetails, detailsOf } from './call.ts';
import { unpackOperation } from './codec.ts';
import { describeFailure, describeRefusal, describeUnclearVote, notAppliedError } from './errors.ts';
import type { NodeContext } from './node.ts';
import type { Resources } from './resources.ts';
import { backOffMs, MAX_BACK_OFF_MS } from './scheduler.ts';
import type { Decision } from './types.ts';

type Host = NodeContext & { readonly resources: Resources };

interface Preparation extends Pick<CallDetails, 'key' | 'prepareTimeoutMs'> {
  readonly participants: readonly Address[];
  readonly ordered?: boolean | undefined;
}

function toRefusal(result: unknown): string | undefined {
  if (result === false) return 'refused.';
  const unclear = describeUnclearVote(result);
  return unclear && `${unclear}.`;
}

/** One operation of a transaction. It calls its resource, one call at a time. */
export class Operation {
  /** The last failure of `commit` or `abort`. */
  error: string | undefined;
  /** Set if the database has lost the transaction. Only the process that prepared it can tell. */
  isLost = false;
  readonly resource: string;
  readonly #host: Host;
  readonly #id: string;
  readonly #bytes: Uint8Array;
  #preparing: Promise<unknown> | undefined;
  /** The call in progress. */
  #call: Call | undefined;
  #drop: (() => void) | undefined;

  constructor(host: Host, id: string, resource: string, bytes: Uint8Array) {
    this.#host = host;
    this.#id = id;
    this.resource = resource;
    this.#bytes = bytes;
  }

  /** Whether the node has no resource that could apply the decision. */
  get lacksResource(): boolean {
    return !this.#host.resources.find(this.resource);
  }

  /** Whether further attempts to apply the decision must fail. */
  get needsOperator(): boolean {
    return this.isLost || this.lacksResource;
  }

  /** Resolves with the reason for a refusal, if there is one. */
  prepare({ key, prepareTimeoutMs, participants, ordered }: Preparation): Promise<string | undefined> {
    const { node, settings } = this.#host;
    const rest = ordered ? participants.slice(participants.indexOf(`${this.resource}@${node}`) + 1) : [];
    const later = rest.flatMap((each) => (nodeOf(each) === node && settings.resources.get(actorOf(each))) || []);
    const refusal = this.#invoke('prepare', { key, prepareTimeoutMs, later }).then(toRefusal, describeRefusal);
    this.#preparing = refusal;
    return refusal;
  }

  /** Returns why `prepare` is late, if the resource knows. */
  explainDelay(): string | undefined {
    return this.#call && detailsOf(this.#call)?.explainDelay?.();
  }

  /** Interrupts `prepare`, and repeats the decision until it succeeds. Resolves with false if the host has stopped. */
  async apply(decision: Decision): Promise<boolean> {
    const { scheduler, runtime, node } = this.#host;
    if (this.#call) Call.interrupt(this.#call);
    await this.#preparing;
    for (let failures = 0; ; failures++) {
      try {
        await this.#invoke(decision);
        break;
      } catch (error) {
        if (scheduler.isStopped) break;
        this.isLost ||= isSynodError(error, 'POSTGRES_PREPARED_LOST');
        this.error = describeFailure(error);
        const text = `${this.resource}@${node} failed to ${decision}, and retries: ${this.error}`;
        runtime.warn('TRANSACTION_RESOURCE_FAILED', text, error);
        if ((await this.#pause(backOffMs(failures))) === 'dropped') break;
      }
    }
    this.error = undefined;
    return !scheduler.isStopped;
  }

  /** Ends `apply` if the resource is missing. The caller knows that it holds nothing. */
  dropIfMissing(): void {
    if (this.lacksResource) this.#drop?.();
  }

  #pause(delayMs: number): Promise<'dropped' | 'due'> {
    return new Promise((resolve) => {
      this.#drop = () => resolve('dropped');
      this.#host.scheduler.after(delayMs, () => resolve('due'));
    });
  }

  async #invoke(method: 'prepare' | Decision, details?: Partial<CallDetails>): Promise<unknown> {
    const { resources, scheduler } = this.#host;
    if (scheduler.isStopped) return false;
    const call = resources.createCall(this.resource, details);
    this.#call = call;
    try {
      return await resources.invoke(this.resource, call, (it) =>
        it[method](this.#id, unpackOperation(this.#bytes), call),
      );
    } finally {
      this.#call = undefined;
      // Steps that run together need less CPU time than steps between the reads and writes of sockets.
      await scheduler.nextTurn();
    }
  }
}

/** Describes a vote that has timed out. The text follows the names of the resources in the reason for the abort. */
export function describeSilence(timeoutMs: number, operations: readonly (Operation | undefined)[]): string {
  const causes = new Set(operations.flatMap((each) => each?.explainDelay() ?? []));
  return [`did not vote within ${timeoutMs} ms.`, ...causes].join(' ');
}

/**
 * Waits until the decision of `resolve` is applied.
 * It gives up a missing resource, and fails, because that may still hold the transaction.
 */
export async function awaitApplied(host: NodeContext, id: string, pending: () => readonly Operation[]): Promise<void> {
  const missing = pending().find(({ lacksResource }) => lacksResource);
  const isApplied = () => {
    for (const each of pending()) each.dropIfMissing();
    return pending().length === 0;
  };
  await host.scheduler.until(isApplied, MAX_BACK_OFF_MS + host.settings.prepareTimeoutMs);
  const [left] = pending();
  if (left || host.scheduler.isStopped)
    throw notAppliedError(
      id,
      left ? `${left.resource} has not applied it: ${left.error ?? 'no answer'}` : 'the system has stopped',
    );
  if (missing)
    throw notAppliedError(
      id,
      `${host.node} has no resource ${missing.resource}, and waits for it no more; if its store still holds the transaction, finish it there`,
    );
}
