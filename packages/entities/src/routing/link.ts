// Requests do not use `synod/rpc`, which detects duplicates only in memory. An entity's row records the requests that
// it has applied.

import type { OwnershipMember, ShardOwner } from '@synod/machines/internal/shard-ownership';
import { isSynodError } from '@synod/protocol';
import { RequestDelivery } from '@synod/runtime/internal/wire';
import { describeError } from '@synod/statechart/internal';
import { askInstance } from '../hosts/members.ts';
import { ANSWER_MS, type BundleAnswer, batchAnswerMs, type EntityBundle, takeBundle } from '../hosts/questions.ts';
import {
  argumentBytesOf,
  type EntityBatch,
  type EntityResult,
  LONG_POLL_MS,
  unpackResults,
} from '../requests/requests.ts';
import { notHandled, resultForAll } from '../requests/results.ts';
import type { EntitySettings } from '../settings/settings.ts';

/** The approximate size of a request without its arguments, in bytes. */
const REQUEST_BYTES = 256;

const CONNECTION_ADVICE = ' Check its address, and that no other process has the node name of this one.';

/** One try of a batch. */
export interface BatchTry {
  readonly batch: EntityBatch;
  readonly shard: number;
  readonly token: number;
  readonly delivery: RequestDelivery;
  settle(results: EntityResult[]): void;
}

/** The tries of a bundle. A settled one leaves its place empty, so that the collector frees it early. */
type OpenTries = (BatchTry | undefined)[];

const isPoll = ({ batch }: BatchTry) => batch.requests[0]?.operation.type === 'poll';

const bytesOf = ({ batch }: BatchTry) =>
  batch.requests.reduce((sum, { operation }) => sum + REQUEST_BYTES + argumentBytesOf(operation), batch.id.length);

/** Other refusals, such as that of a full mailbox, may concern only the second copy of a duplicated message. */
const hasNotArrived = (error: unknown): boolean =>
  isSynodError(error) &&
  error.definite &&
  ['ASK_TIMEOUT', 'MESSAGE_UNDELIVERED', 'ACTOR_FORBIDDEN'].includes(error.code);

/** Carries batches to one other instance, directly or through a third. */
export class OwnerLink {
  readonly owner: OwnershipMember;
  readonly #settings: EntitySettings;
  readonly #nextNumber: () => number;
  readonly #relays: () => readonly string[];
  readonly #waiting: BatchTry[] = [];
  /** The unanswered bundles, by their numbers in ascending order. */
  readonly #open = new Map<number, OpenTries>();
  /** The node to which bundles go. */
  #route: string;
  #searchedAt = -Infinity;

  /**
   * The numbers outlast the link, because an evicted owner may return.
   * `relays` returns the nodes to try if the owner does not answer.
   */
  constructor(
    settings: EntitySettings,
    owner: OwnershipMember,
    nextNumber: () => number,
    relays: () => readonly string[],
  ) {
    this.owner = owner;
    this.#settings = settings;
    this.#nextNumber = nextNumber;
    this.#relays = relays;
    this.#route = owner.node;
  }

  send(attempt: BatchTry): void {
    if (this.#waiting.push(attempt) === 1) this.#settings.internals.host.later(() => this.#flush());
  }

  /** Gives up on the tries whose shards have another token now. */
  abandonMoved(shards: readonly ShardOwner[]): void {
    for (const tries of this.#open.values())
      for (const [index, attempt] of tries.entries()) {
        if (!attempt || shards[attempt.shard]?.token === attempt.token) continue;
        attempt.delivery.withdraw();
        this.#fail(tries, index, 'it has lost the shard.', false);
      }
  }

  #flush(): void {
    const requests: BatchTry[] = [];
    const polls: BatchTry[] = [];
    for (const attempt of this.#waiting.splice(0)) {
      if (attempt.delivery.isWithdrawn) attempt.settle(notHandled(attempt.batch, 'its batch was withdrawn.'));
      else (isPoll(attempt) ? polls : requests).push(attempt);
    }
    const timeoutMs = batchAnswerMs(this.#settings);
    while (requests.length > 0) void this.#exchange(takeBundle(requests, bytesOf), timeoutMs);
    while (polls.length > 0) void this.#exchange(takeBundle(polls, bytesOf), timeoutMs + LONG_POLL_MS);
    if (this.#route !== this.owner.node) this.#searchRoute();
  }

  /** An answer has the results that are ready, so a slow entity delays no other. Further questions fetch the rest. */
  async #exchange(tries: BatchTry[], timeoutMs: number): Promise<void> {
    const { clock } = this.#settings;
    const deadline = clock.now() + timeoutMs;
    const delivery = new RequestDelivery();
    // A withdrawn batch takes its unsent bundle with it. The other batches are then tried again.
    const queue = { withdrawn: () => delivery.withdraw() };
    for (const attempt of tries) attempt.delivery.held(queue);
    const open: OpenTries = tries;
    const bundle = this.#begin(tries);
    let answer: BundleAnswer | undefined;
    try {
      answer = (await askInstance(this.#settings, this.#route, bundle, timeoutMs, delivery)) as BundleAnswer;
      for (;;) {
        for (const [index, results] of answer) {
          open[index]?.settle(unpackResults(results));
          open[index] = undefined;
        }
        if (!open.some(Boolean)) break;
        answer = await this.#ask(this.#route, deadline - clock.now(), bundle.number);
      }
    } catch (error) {
      const definite = !answer && hasNotArrived(error);
      const why = describeError(error) + (delivery.isUnsent ? CONNECTION_ADVICE + this.#settings.transportAdvice : '');
      for (const index of open.keys()) this.#fail(open, index, why, definite);
      // A relay must not get around the owner's rules.
      if (!isSynodError(error, 'ACTOR_FORBIDDEN')) this.#searchRoute();
    }
    this.#open.delete(bundle.number);
  }

  #begin(tries: BatchTry[]): EntityBundle {
    const number = this.#nextNumber();
    const [floor = number] = this.#open.set(number, tries).keys();
    const { instance: caller, version } = this.#settings;
    const batches = tries.map(({ batch }) => batch);
    const tokens = tries.map(({ token }) => token);
    return { type: 'bundle', caller, version, owner: this.owner.id, number, floor, batches, tokens };
  }

  #ask(node: string, timeoutMs: number, continues?: number): Promise<BundleAnswer> {
    const bundle = this.#begin([]);
    if (continues !== undefined) bundle.continues = continues;
    const answer = askInstance(this.#settings, node, bundle, Math.max(0, timeoutMs)) as Promise<BundleAnswer>;
    return answer.finally(() => this.#open.delete(bundle.number));
  }

  #fail(tries: OpenTries, index: number, why: string, definite: boolean): void {
    const retry = `its owner ${this.owner.node} did not answer: ${why}`;
    tries[index]?.settle(resultForAll(tries[index].batch, { retry, definite }));
    tries[index] = undefined;
  }

  /** Sends an empty bundle along each route, and takes one that answers. The direct route has priority. */
  #searchRoute(): void {
    const { clock, name, warn } = this.#settings;
    const { node } = this.owner;
    if (clock.now() < this.#searchedAt + ANSWER_MS) return;
    this.#searchedAt = clock.now();
    let isFound = false;
    const test = async (route: string) => {
      await this.#ask(route, ANSWER_MS);
      if (route === node || !isFound) this.#route = route;
      isFound = true;
    };
    void Promise.allSettled([node, ...this.#relays()].map(test)).then(() => {
      if (!isFound) this.#route = node;
      if (this.#route === node) return;
      const text = `${node} does not answer, so requests to its entities "${name}" go through another instance`;
      warn('ENTITY_UNREACHABLE', `${text}; check its option url and the network.`);
    });
  }
}
