import type { ViewedEntity } from '../wire.ts';
import { deniesAccess, isOverLimit, isTransient } from './errors.ts';
import type { Watcher } from './stream.ts';
import type { EntityClientError, LiveEntityState } from './types.ts';
import type { WriteResult } from './write.ts';

/** A view stops being live if a new request has not confirmed it within this many milliseconds. */
const CONFIRM_MS = 10_000;

const NO_VIEW = { snapshot: undefined, revision: undefined, can: {} };

export const firstState = (viewed?: ViewedEntity | null): LiveEntityState => ({
  snapshot: viewed?.view,
  revision: viewed?.revision,
  can: viewed?.can ?? NO_VIEW.can,
  connection: 'connecting',
  pending: 0,
  error: undefined,
});

/** Returns the old value if the new one has the same content, so that a page need not render it again. */
const stable = <T>(old: T, next: T): T => (JSON.stringify(old) === JSON.stringify(next) ? old : next);

export function callListeners(listeners: Iterable<() => void>): void {
  for (const listener of listeners) {
    try {
      listener();
    } catch (error) {
      // The page reports the error, and the stream and the other listeners go on.
      setTimeout(() => {
        throw error;
      });
    }
  }
}

/** The client's knowledge of one entity. It merges the stream with answers to writes, which can overtake each other. */
export class Entry {
  state = firstState();
  readonly listeners = new Set<() => void>();
  readonly #requestRead: () => void;
  /** Counts the requests for a new read. Each discards the later messages of the open stream. */
  #rereads = 0;
  #revision = 0;
  /** Counts the answers to writes that were shown. */
  #answers = 0;
  /** Counts the events that make earlier views invalid, whatever their revision. */
  #epoch = 0;
  #isCreating = false;
  #readError: EntityClientError | undefined;
  #writeError: EntityClientError | undefined;
  #queue: Promise<unknown> = Promise.resolve();
  #writes = new AbortController();
  #unconfirmed: ReturnType<typeof setTimeout> | undefined;

  constructor(requestRead: () => void) {
    this.#requestRead = requestRead;
  }

  /** Whether a view from server rendering is the best that the client has. */
  accepts({ revision }: ViewedEntity): boolean {
    return this.state.snapshot === undefined && !this.#readError && revision >= this.#revision;
  }

  show({ revision, view, can }: ViewedEntity, change?: Partial<LiveEntityState>): void {
    this.#revision = revision;
    this.#update({
      revision,
      snapshot: stable(this.state.snapshot, view),
      can: stable(this.state.can, can),
      ...change,
    });
  }

  /** Drops the view, which nothing keeps current. The revision stays, to recognise an outdated `initial`. */
  release(): void {
    if (this.#readError && deniesAccess(this.#readError)) this.#revision++;
    this.#readError = this.#writeError = this.#unconfirmed = void clearTimeout(this.#unconfirmed);
    this.#publish({ ...firstState(), pending: this.state.pending });
  }

  reset(): void {
    this.#cancelWrites('the user has changed');
    this.#epoch++;
    this.release();
    this.#revision = 0;
  }

  /** Returns the receiver for a stream that opens now. */
  watch(): Watcher {
    const [answers, rereads] = [this.#answers, this.#rereads];
    const wasOvertaken = () => answers !== this.#answers;
    let streamed: number | undefined;
    return {
      opened: () => {
        this.#unconfirmed ??= setTimeout(() => this.#update({ connection: 'reconnecting' }), CONFIRM_MS);
      },
      next: (viewed) => {
        if (rereads !== this.#rereads) return;
        const { revision } = viewed;
        if (streamed !== undefined && revision < streamed) return this.#reread();
        // This view was read after the shown one. So a lower revision means a new entity, or a restored store.
        if (streamed === undefined && !wasOvertaken() && revision < this.#revision) {
          this.#revision = 0;
          this.#epoch++;
        }
        streamed = revision;
        this.#readError = undefined;
        if (revision >= this.#revision) this.show(viewed, { connection: 'live' });
        else this.#update({ connection: 'live' });
      },
      refused: (error) => {
        if (rereads !== this.#rereads) return;
        if (deniesAccess(error)) {
          // A refusal has no revision, so only a new read can order it against an answer.
          if (wasOvertaken()) this.#reread();
          // The server may have looked for the entity just before this client created it.
          if (wasOvertaken() && streamed === undefined) return;
          streamed = undefined;
        }
        this.#fail(error, deniesAccess(error) ? 'live' : 'reconnecting');
      },
      ended: (error) => this.#fail(error, 'reconnecting'),
    };
  }

  /** Runs a write after all earlier ones. */
  write(run: (cancelled: AbortSignal) => Promise<WriteResult>, isCreation: boolean): Promise<unknown> {
    const { signal } = this.#writes;
    const written = this.#queue.then(async () => {
      const epoch = this.#epoch;
      this.#isCreating = isCreation;
      const result = await run(signal);
      this.#isCreating = false;
      if (!signal.aborted) this.#answered(result, epoch);
      this.#update({ pending: this.state.pending - 1 });
      if (result.error) throw result.error;
      return result.viewed?.view;
    });
    // This also marks the rejection as handled, for event handlers that ignore the promise.
    this.#queue = written.catch(() => {});
    this.#writeError = undefined;
    this.#update({ pending: this.state.pending + 1 });
    return written;
  }

  #answered({ viewed, error }: WriteResult, epoch: number): void {
    this.#writeError = error ?? this.#writeError;
    // Later writes may depend on this one, so they go on only after a refusal.
    if (error && (!error.definite || error.status === 500 || isTransient(error)))
      this.#cancelWrites('an earlier one has failed');
    // The stream must confirm an answer that suggests a change of access.
    if (error ? deniesAccess(error) : !viewed || this.#readError || epoch !== this.#epoch) this.#reread();
    if (error) return;
    if (!viewed) {
      this.#revision++;
      this.#update(NO_VIEW);
      return;
    }
    const isNewer = viewed.revision > this.#revision || this.state.snapshot === undefined;
    if (epoch !== this.#epoch || !isNewer) return;
    this.#answers++;
    if (this.state.snapshot === undefined) this.#readError = undefined;
    this.show(viewed);
  }

  #reread(): void {
    this.#rereads++;
    this.#requestRead();
  }

  #cancelWrites(reason: string): void {
    this.#writes.abort(reason);
    // React Native's `abort` may drop the reason.
    Object(this.#writes.signal).reason ??= reason;
    this.#writes = new AbortController();
  }

  #fail(error: EntityClientError | undefined, connection: LiveEntityState['connection']): void {
    const isDenied = error !== undefined && deniesAccess(error);
    // An entity is missing until its creation, so this refusal does not outdate the answer.
    const isExpected = this.#isCreating && error?.status === 404 && this.state.snapshot === undefined;
    if (isDenied && !isExpected) this.#epoch++;
    // An outage is no error while there is a view to show.
    const matters =
      error && (!isTransient(error) || isOverLimit(error) || (this.state.snapshot === undefined && !this.#readError));
    if (matters && error.message !== this.#readError?.message) this.#readError = error;
    this.#update({ connection, ...(isDenied && NO_VIEW) });
  }

  #update(change: Partial<LiveEntityState>): void {
    if (change.connection) this.#unconfirmed = void clearTimeout(this.#unconfirmed);
    const next = { ...this.state, ...change, error: this.#writeError ?? this.#readError };
    if (Object.entries(next).every(([key, value]) => value === this.state[key as keyof LiveEntityState])) return;
    this.#publish(next);
  }

  #publish(state: LiveEntityState): void {
    this.state = state;
    callListeners(this.listeners);
  }
}
