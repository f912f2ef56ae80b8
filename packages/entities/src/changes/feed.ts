import type { OwnershipMember } from '@synod/machines/internal/shard-ownership';
import type { Timer } from '@synod/runtime';
import { setTimerOrStandstill } from '@synod/runtime/internal/hosting';
import { askInstance, isHostMember } from '../hosts/members.ts';
import type { Ownership } from '../hosts/ownership.ts';
import { ANSWER_MS, type ChangesQuestion } from '../hosts/questions.ts';
import type { EntitySettings } from '../settings/settings.ts';
import { MAX_VALUE_BYTES, packBytes, unpackBytes } from '../values/values.ts';
import type { ChangeLog, ChangePage, EntityChange } from './log.ts';
import { ChangedShapes } from './shapes.ts';

/** The pause between two rounds, and the longest wait for the hosts in one, in milliseconds. */
const ROUND_MS = 250;
const WAIT_MS = 100;

/** A host whose last answer is older than this many milliseconds counts as unreachable. */
const STALE_MS = 750;

/** At most one in this many rounds is incomplete, because that makes the followers read the store. */
const REREAD_ROUNDS = 3;

export interface ChangeRound {
  /** An entity appears once for each write. */
  readonly changes: readonly EntityChange[];
  /** If false, any entity may have changed. */
  readonly isComplete: boolean;
}

interface LoggingHost {
  readonly changes: ChangeLog;
  readonly shards: readonly number[];
}

/** `shards` is the number of shards that the host serves. */
type HostAnswer = ChangePage & { readonly shards: number };

const answerOf = ({ changes, shards }: LoggingHost, after: number): HostAnswer => ({
  ...changes.read(after),
  shards: shards.length,
});

/** Answers another instance. As bytes, the fields of entities stay out of traces. */
export function packChanges(host: LoggingHost, after: number): Uint8Array {
  const answer = answerOf(host, after);
  const packed = packBytes(answer);
  return packed.length <= MAX_VALUE_BYTES ? packed : packBytes({ ...answer, changes: undefined });
}

/** The state of the questions to one host. */
class Source {
  cursor = 0;
  shards = 0;
  answeredAt = -Infinity;
  isAsking = false;
}

/** Collects the writes of all hosts of a kind, while anybody follows them. It does not read the store. */
export class ChangeFeed {
  readonly shapes: ChangedShapes;
  readonly #settings: EntitySettings;
  readonly #own: LoggingHost;
  readonly #ownership: Ownership;
  /** Whether each listener has had its first round. */
  readonly #listeners = new Map<(round: ChangeRound) => void, boolean>();
  #sources = new Map<string, Source>();
  #changes: EntityChange[] = [];
  #hasGap = false;
  #roundsSinceReread = REREAD_ROUNDS;
  #timer: Timer | undefined;
  #isRunning = false;

  constructor(settings: EntitySettings, own: LoggingHost, ownership: Ownership) {
    this.#settings = settings;
    this.shapes = new ChangedShapes(settings.clock);
    this.#own = own;
    this.#ownership = ownership;
  }

  /** Calls the listener after each round, until the returned function is called. Its first round is incomplete. */
  follow(listener: (round: ChangeRound) => void): () => void {
    this.#listeners.set(listener, false);
    if (!this.#isRunning) void this.#round();
    return () => void this.#listeners.delete(listener);
  }

  close(): void {
    this.#listeners.clear();
    this.#timer?.cancel();
    // No later follower starts a round.
    this.#isRunning = true;
  }

  async #round(): Promise<void> {
    const { clock, system, name } = this.#settings;
    this.#isRunning = this.#listeners.size > 0;
    if (!this.#isRunning) return;
    await new Promise<void>((resolve) => {
      const timer = setTimerOrStandstill(clock, resolve, WAIT_MS);
      void this.#askAll().then(() => resolve(timer.cancel()));
    });
    this.#timer = setTimerOrStandstill(clock, () => this.#round(), ROUND_MS);
    const changes = this.#changes.splice(0);
    const isComplete = !this.#takeGap();
    this.shapes.noteRound(changes, isComplete);
    for (const [listener, isKnown] of this.#listeners) {
      this.#listeners.set(listener, true);
      try {
        listener({ changes, isComplete: isComplete && isKnown });
      } catch (error) {
        system.failed(`Following the entities "${name}"`, error);
      }
    }
  }

  /** Returns whether the followers must read the store now. */
  #takeGap(): boolean {
    const { clock, shards } = this.#settings;
    const now = clock.now();
    const answering = [...this.#sources.values()].filter(({ answeredAt }) => now - answeredAt < STALE_MS);
    const isCovered = answering.reduce((sum, each) => sum + each.shards, 0) === shards;
    this.#hasGap ||= !isCovered;
    if (++this.#roundsSinceReread < REREAD_ROUNDS || !this.#hasGap) return false;
    // A client has no heartbeats, by which it and the hosts would learn of each other.
    if (!isCovered && this.#settings.internals.transport) this.#ownership.refresh();
    this.#hasGap = false;
    this.#roundsSinceReread = 0;
    return true;
  }

  #askAll(): Promise<unknown> {
    const hosts = this.#ownership.table$.value.members.filter(isHostMember);
    this.#sources = new Map(hosts.map(({ id }) => [id, this.#sources.get(id) ?? new Source()]));
    return Promise.all(hosts.map((host) => this.#update(host, this.#sources.get(host.id) as Source)));
  }

  async #update(host: OwnershipMember, source: Source): Promise<void> {
    if (source.isAsking) return;
    source.isAsking = true;
    // The shards of a host that fails count as uncovered.
    const answer = await this.#ask(host, source.cursor).catch(() => undefined);
    source.isAsking = false;
    if (!answer) return;
    source.cursor = answer.cursor;
    source.shards = answer.shards;
    source.answeredAt = this.#settings.clock.now();
    if (answer.changes) this.#changes.push(...answer.changes);
    else this.#hasGap = true;
  }

  async #ask({ id, node }: OwnershipMember, after: number): Promise<HostAnswer | undefined> {
    const { instance, internals, system } = this.#settings;
    if (id === instance) return answerOf(this.#own, after);
    if (!internals.transport || node === system.node) return undefined;
    const question: ChangesQuestion = { type: 'changes', after, caller: instance, receiver: id };
    return unpackBytes((await askInstance(this.#settings, node, question, ANSWER_MS)) as Uint8Array) as HostAnswer;
  }
}
