import { EntryProgress, NO_PROGRESS } from '../../progress/shown.ts';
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
  progress: NO_PROGRESS,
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

export type Entry = ReturnType<typeof createEntry>;

/** The client's knowledge of one entity. It merges the stream with answers to writes, which can overtake each other. */
// biome-ignore lint/complexity/noExcessiveLinesPerFunction: it holds the state that its short functions share
export function createEntry(requestRead: () => void) {
  const listeners = new Set<() => void>();
  const progress = new EntryProgress();
  let state = firstState();
  /** Counts the requests for a new read. Each discards the later messages of the open stream. */
  let rereads = 0;
  /** The highest revision that was shown. */
  let latest = 0;
  /** Counts the answers to writes that were shown. */
  let answers = 0;
  /** Counts the events that make earlier views invalid, whatever their revision. */
  let epoch = 0;
  let isCreating = false;
  let readError: EntityClientError | undefined;
  let writeError: EntityClientError | undefined;
  let queue: Promise<unknown> = Promise.resolve();
  let writes = new AbortController();
  let unconfirmed: ReturnType<typeof setTimeout> | undefined;

  /** Whether a view from server rendering is the best that the client has. */
  const accepts = ({ revision }: ViewedEntity): boolean => !state.snapshot && !readError && revision >= latest;

  function show({ revision, view, can }: ViewedEntity, change?: Partial<LiveEntityState>): void {
    latest = revision;
    update({ revision, snapshot: stable(state.snapshot, view), can: stable(state.can, can), ...change });
  }

  /** Drops the view, which nothing keeps current. The revision stays, to recognise an outdated `initial`. */
  function release(): void {
    if (readError && deniesAccess(readError)) latest++;
    readError = undefined;
    writeError = undefined;
    stopConfirming();
    progress.clear();
    publish({ ...firstState(), pending: state.pending });
  }

  function reset(): void {
    cancelWrites('the user has changed');
    forget();
  }

  /** Drops all that another user has read. */
  function forget(): void {
    epoch++;
    release();
    latest = 0;
  }

  /** Returns the receiver for a stream that opens now. */
  function watch(): Watcher {
    const answersBefore = answers;
    const rereadsBefore = rereads;
    let streamed: number | undefined;
    /** Whether the request's last message shows the entity or denies it. */
    let isKnown = false;
    let connection: LiveEntityState['connection'] = 'live';
    return {
      opened() {
        isKnown = false;
        unconfirmed ??= setTimeout(() => update({ connection: 'reconnecting' }), CONFIRM_MS);
      },
      knownProgress: () => progress.logs,
      setConnection(next) {
        if (isKnown && rereads === rereadsBefore && next !== connection) update({ connection: next });
        connection = next;
      },
      next(viewed) {
        if (rereads !== rereadsBefore) return;
        const { revision } = viewed;
        if (streamed && revision < streamed) return reread();
        // This view was read after the shown one. So a lower revision means a new entity, or a restored store.
        if (!streamed && answers === answersBefore && revision < latest) {
          latest = 0;
          epoch++;
        }
        streamed = revision;
        isKnown = true;
        readError = undefined;
        progress.streamed(viewed.logs ?? [], revision < latest);
        if (revision < latest) update({ connection });
        else show(viewed, { connection });
      },
      refused(error) {
        if (rereads !== rereadsBefore) return;
        isKnown = deniesAccess(error);
        if (isKnown && answers !== answersBefore) {
          // A refusal has no revision, so only a new read can order it against an answer.
          reread();
          // The server may have looked for the entity just before this client created it.
          if (!streamed) return;
        }
        if (isKnown) streamed = undefined;
        fail(error, isKnown ? connection : 'reconnecting');
      },
      ended: (error) => fail(error, 'reconnecting'),
    };
  }

  /** Runs a write after all earlier ones. */
  function write(run: (cancelled: AbortSignal) => Promise<WriteResult>, isCreation: boolean): Promise<unknown> {
    const { signal } = writes;
    const written = queue.then(async () => {
      const epochBefore = epoch;
      isCreating = isCreation;
      const result = await run(signal);
      isCreating = false;
      if (!signal.aborted) answered(result, epochBefore);
      update({ pending: state.pending - 1 });
      if (result.error) throw result.error;
      return result.viewed?.view;
    });
    // This also marks the rejection as handled, for event handlers that ignore the promise.
    queue = written.catch(() => {});
    writeError = undefined;
    update({ pending: state.pending + 1 });
    return written;
  }

  function answered({ viewed, error }: WriteResult, epochBefore: number): void {
    writeError = error ?? writeError;
    // Later writes may depend on this one, so they go on only after a refusal.
    if (error && (!error.definite || error.status === 500 || isTransient(error)))
      cancelWrites('an earlier one has failed');
    // The stream must confirm an answer that suggests a change of access.
    if (error ? deniesAccess(error) : !viewed || readError || epoch !== epochBefore) reread();
    if (error) return;
    if (!viewed) {
      latest++;
      update(NO_VIEW);
    } else if (epoch === epochBefore && (viewed.revision > latest || !state.snapshot)) {
      answers++;
      if (!state.snapshot) readError = undefined;
      progress.answered(viewed.running);
      show(viewed);
    }
  }

  function stopConfirming(): void {
    clearTimeout(unconfirmed);
    unconfirmed = undefined;
  }

  function reread(): void {
    rereads++;
    requestRead();
  }

  function cancelWrites(reason: string): void {
    writes.abort(reason);
    // React Native's `abort` may drop the reason.
    Object(writes.signal).reason ??= reason;
    writes = new AbortController();
  }

  function fail(error: EntityClientError | undefined, connection: LiveEntityState['connection']): void {
    const isDenied = error && deniesAccess(error);
    // An entity is missing until its creation, so this refusal does not outdate the answer.
    const isExpected = isCreating && error?.status === 404 && !state.snapshot;
    if (isDenied && !isExpected) epoch++;
    // An outage is no error while there is a view to show.
    const matters = error && (!isTransient(error) || isOverLimit(error) || (!state.snapshot && !readError));
    if (matters && error.message !== readError?.message) readError = error;
    update({ connection, ...(isDenied && NO_VIEW) });
  }

  function update(change: Partial<LiveEntityState>): void {
    if (change.connection) stopConfirming();
    if (!{ ...state, ...change }.snapshot) progress.clear();
    const next = { ...state, ...change, progress: progress.shown, error: writeError ?? readError };
    if (Object.entries(next).some(([key, value]) => value !== state[key as keyof LiveEntityState])) publish(next);
  }

  function publish(next: LiveEntityState): void {
    state = next;
    callListeners(listeners);
  }

  return { listeners, getState: () => state, accepts, show, release, reset, forget, watch, write };
}
