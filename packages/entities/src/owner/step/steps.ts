import type { JournalEntry, JournalStep } from '@synod/runtime/internal/hosting';
import type { ActorRecord } from '@synod/statechart/internal/host';
import type { EntityOperation, NumberedRequest, StoredOutcome } from '../../requests.ts';
import { stampTimes } from '../../row/details.ts';
import type { RecordedChange } from '../../row/recording.ts';
import { type EntityDraft, type EntityState, versionOf } from '../../row/state.ts';
import { requestEntry, stepEntry } from './entries.ts';
import { recordCaller, withKey } from './receipts.ts';

// Turns the steps of a machine into states of its row.

/** A stored step, which is either published once or undone. */
export class StepEntry implements JournalEntry {
  readonly written: Promise<void>;
  #publish: (() => void) | undefined;
  readonly #undo: () => Promise<void>;

  constructor(written: Promise<void>, publish: () => void, undo: () => Promise<void>) {
    this.written = written;
    this.#publish = publish;
    this.#undo = undo;
  }

  readonly keep = (): void =>
    void this.written.then(() => {
      const publish = this.#publish;
      this.#publish = undefined;
      publish?.();
    });

  undo(): Promise<void> {
    this.#publish = undefined;
    return this.#undo();
  }
}

export function nextDraft(state: EntityState): EntityDraft {
  // On Node 20, a spread of a spread gets a new hidden class, which slows down every reader.
  const draft: EntityDraft = Object.assign({}, state);
  draft.revision++;
  return draft;
}

export function recordRequest(
  draft: EntityDraft,
  request: NumberedRequest,
  now: number,
  isFirst: boolean,
  outcome?: StoredOutcome,
): void {
  const { operation } = request;
  // An event that repeats the key of a creation or a deletion is not taken.
  const result = operation.sender ? undefined : { outcome: outcome ?? [] };
  if (isFirst) draft.receipts = withKey(draft.receipts, operation, result);
  if (!operation.sender) recordCaller(draft, request, now, outcome);
}

export function storedOutcomeOf({ causes }: JournalStep): StoredOutcome | undefined {
  const outcome = causes[0]?.outcome;
  return outcome && (outcome.taken || outcome.guards);
}

/** Whether a restore has changed what must survive a crash. A busy entity may wait long for its next step, so its new timers count. */
export const addsWork = ({ actor, isBusy }: EntityState, step: JournalStep): boolean =>
  step.isBusy !== isBusy || (isBusy && step.record.timers.length > (actor?.timers.length ?? 0));

/** `migrated`: the record from which the step began, if the row has an older one. */
export function draftOfStep(
  before: EntityState,
  step: JournalStep,
  migrated: ActorRecord | undefined,
  now: number,
): EntityDraft {
  const draft = nextDraft(before);
  let origin = before;
  if (migrated) {
    origin = { ...before, actor: migrated };
    stampTimes(origin, before, now, false);
  }
  draft.actor = step.record;
  draft.isBusy = step.isBusy;
  stampTimes(draft, origin, now, !step.isRestore && (step.hasChanged || step.causes[0]?.outcome?.taken === true));
  return draft;
}

export function reasonOfStep(
  { actor }: EntityState,
  step: JournalStep,
  migrated: ActorRecord | undefined,
  operation: EntityOperation | undefined,
): RecordedChange {
  if (!actor) return { entry: requestEntry('created', operation) };
  const isMigration = step.isRestore || versionOf(migrated ?? actor) < versionOf(step.record);
  return { entry: isMigration ? requestEntry('migrated', operation) : stepEntry(step, operation), migrated };
}
