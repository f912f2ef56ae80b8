import type { Chart } from '@synod/protocol';
import { describeState } from '@synod/protocol/internal/trace';
import { activeStates } from '../chart/active.ts';
import { transitionsByRef } from '../chart/lookup.ts';
import type { EndedCall, EntityRow, StoredEntity } from '../system/one-entity.ts';
import { type Hosts, isStranded } from '../system/stranded.ts';
import { formatAge } from '../time-text.ts';
import { eventLabel } from './outcome.ts';

/** Says why an entity is where it is. */
export interface EntityExplanation {
  readonly isProblem: boolean;
  readonly title: string;
  readonly error?: string | undefined;
  /** The refused event whose guards explain the title. */
  readonly refusal?: EntityRow;
  readonly notes: readonly string[];
}

type Waiting = NonNullable<StoredEntity['waiting']>;

/** A line of the history, which stands for `count` equal failures from the row `first` to this one. */
export interface FoldedRow extends EntityRow {
  readonly count: number;
  readonly first: EntityRow;
}

const isFailure = ({ error, tone }: EntityRow): boolean =>
  error !== undefined || tone === 'refused' || tone === 'unhandled';

const contentOf = ({ sequence, at, count, first, ...content }: Partial<FoldedRow>): string => JSON.stringify(content);

/** Folds repeated failures, except in the groups that begin at a sequence number in `unfolded`. */
export function foldFailures(rows: readonly EntityRow[], unfolded: readonly number[] = []): readonly FoldedRow[] {
  const lines: FoldedRow[] = [];
  for (const row of rows) {
    const last = lines.at(-1);
    if (!last || !isFailure(row) || contentOf(last) !== contentOf(row)) lines.push({ ...row, count: 1, first: row });
    else if (unfolded.includes(last.first.sequence)) lines.push({ ...row, count: 1, first: last.first });
    else lines[lines.length - 1] = { ...row, count: last.count + 1, first: last.first };
  }
  return lines;
}

export const stateText = (value: unknown): string => describeState(value) || 'its only state';

export const times = (count = 1): string => (count === 1 ? 'once' : `${count.toLocaleString('en')} times`);

/** An error's text, followed by the messages of its causes. */
export const errorWithCause = ({ error, cause }: Pick<EndedCall, 'error' | 'cause'>): string | undefined =>
  error && cause ? `${error} (cause: ${cause})` : error;

/** XState names an invocation without an id after its position and state. */
function promiseName({ id, src }: Waiting['promises'][number]): string {
  if (!/(^|\/)\d+\./.test(id)) return id;
  return src.startsWith('xstate.') ? `the invoke of ${id.split('.').at(-1)}` : src;
}

/** Such as `charge failed 3 times, and was abandoned`. */
export function callText({ id, actor, failures, abandoned }: EndedCall): string {
  const facts = [failures && `failed ${times(failures)}`, abandoned && 'was abandoned'];
  return `${promiseName({ id, src: actor })} ${facts.filter(Boolean).join(', and ')}`;
}

const MAX_EVENTS = 8;

function acceptedEvents(chart: Chart, value: unknown): string {
  const active = activeStates(chart, value);
  const types = [...transitionsByRef(chart).values()]
    .filter(
      ({ state, transition: { kind, event } }) =>
        active.includes(state.id) && kind === 'event' && !/^(xstate|entity)\./.test(event),
    )
    .map(({ transition }) => transition.event);
  const all = [...new Set(types)].sort();
  const named =
    all.length > MAX_EVENTS + 1 ? [...all.slice(0, MAX_EVENTS), `${all.length - MAX_EVENTS} other events`] : all;
  return new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(named);
}

function timerNotes({ waiting, now = 0, status }: StoredEntity): string[] {
  if (!waiting || status === 'done') return [];
  const notes = waiting.timers.map(({ event, dueAt }) => {
    const when = dueAt >= now ? `is due in ${formatAge(dueAt - now)}` : `was due ${formatAge(now - dueAt)} ago`;
    return `The timer “${eventLabel({ type: event, chart: undefined, delayMs: undefined })}” ${when}.`;
  });
  if (notes.length === 0) notes.push('It has no timer.');
  else if (status === 'parked') notes.push('No timer fires until it is resumed.');
  return waiting.omitted > 0 ? [...notes, `${waiting.omitted} more timers and promises are not listed.`] : notes;
}

const MAX_RESULTS = 5;

const RESULT_NOTES = {
  output: (name: string) => `Resume uses the stored result of ${name}, without another call.`,
  error: (name: string) => `Resume uses the stored error of ${name}, without another call.`,
  committed: (name: string) => `Resume uses the result of ${name}, whose SQL has committed. It cannot be discarded.`,
  unstored: (name: string) => `The result of ${name} could not be stored, so Resume may call it again.`,
};

/** Says for each unfinished promise of a parked entity whether resuming calls it again. */
function resumeNotes({ waiting, results = [] }: StoredEntity): string[] {
  const repeated = waiting?.promises.filter(({ id }) => !results.some((result) => result.id === id)) ?? [];
  return [
    ...results.slice(0, MAX_RESULTS).map((result) => RESULT_NOTES[result.kind](promiseName(result))),
    ...repeated.map((promise) => `Resume calls ${promiseName(promise)} again, because no result is stored.`),
  ];
}

/** The names of the promises whose results an operator can discard. */
export const discardableResults = ({ results = [] }: StoredEntity): string[] =>
  results.filter(({ kind }) => kind !== 'committed').map(promiseName);

type Problem = Pick<EntityExplanation, 'title' | 'error' | 'refusal'>;

/** A timer that is later than this many milliseconds is overdue, as in the summary. */
const OVERDUE_MS = 60_000;

/** The entity's problems, the gravest first. */
function* problemsOf(
  { status, error, refusedCorrection, failed: calls = [], waiting, now = 0 }: StoredEntity,
  rows: readonly EntityRow[],
): Generator<Problem> {
  const ago = ({ at }: EntityRow) => formatAge(now - at);
  const lines = foldFailures(rows.filter(({ kind }) => kind !== 'migrated'));
  const last = lines.at(-1);
  if (status === 'parked') {
    // Refused corrections may follow the record of the parking.
    const at = lines.findLastIndex(({ kind }) => kind !== 'failed');
    const parking = lines[at];
    const previous = lines[at - 1];
    const isRecorded = parking?.kind === 'parked';
    const failed =
      previous?.event === 'failed'
        ? 'its start'
        : previous?.event
            .replace(/ failed$/, '')
            .replace(/^(.*) done$/, '$1 completed, but the step that handles its result');
    // Only the last attempt of a retry policy has a record.
    const attempts = waiting?.promises.find((each) => previous?.event === `${promiseName(each)} failed`)?.failures;
    const cause =
      isRecorded && previous?.kind === 'failed' ? `: ${failed} failed ${times(attempts ?? previous.count)}` : '';
    yield { title: `Parked${isRecorded ? ` for ${ago(parking)}` : ''}${cause}.`, error };
    if (refusedCorrection) yield { title: refusedCorrection.replace(/\.?$/, '.') };
  } else if (status === 'active') {
    const failing = waiting?.promises.filter((each) => each.error !== undefined) ?? [];
    for (const promise of failing) {
      const name = promiseName(promise);
      const subject = promise.hasResult ? `The result of ${name} is stored, but the step that handles it` : name;
      const first = rows.filter(({ event }) => event === `${name} failed`).at(-(promise.failures ?? 1));
      yield {
        title: `${subject} has failed ${times(promise.failures)}${first ? ` in the last ${ago(first)}` : ''}.`,
        error: errorWithCause(promise),
      };
    }
    // The history tells more about a failure that is its last record.
    const ended = last?.error === undefined ? calls : [];
    for (const call of ended)
      yield { title: `${call.actor} has failed${call.failures ? ` ${times(call.failures)}` : ''}.`, error: call.error };
    if (last?.tone === 'refused')
      yield { title: `${last.event} was refused by ${last.summary}, ${ago(last)} ago.`, refusal: last };
    else if (last?.tone === 'unhandled')
      yield { title: `${last.event} was not handled ${last.summary}, ${ago(last)} ago.` };
    else if (last?.error !== undefined && failing.length === 0)
      yield {
        title: `${last.event}${last.event.endsWith('failed') ? '' : ' threw'} ${ago(last)} ago.`,
        error: last.error,
      };
    if (waiting?.timers.some(({ dueAt }) => dueAt < now - OVERDUE_MS)) yield { title: 'A timer is overdue.' };
  }
  if (waiting?.unsent)
    yield {
      title: `${waiting.unsent.toLocaleString('en')} of its messages ${waiting.unsent === 1 ? 'is' : 'are'} not delivered yet.`,
    };
}

/** `rows` are the entity's latest steps. `chart` is undefined if another version of the machine stored the entity. */
export function explainEntity(
  entity: StoredEntity,
  rows: readonly EntityRow[],
  chart: Chart | undefined,
  hosts: Hosts,
): EntityExplanation {
  const { state, status, waiting, now = 0, enteredAt, version, error } = entity;
  const stay = `${stateText(state)}${enteredAt === undefined ? '' : ` for ${formatAge(now - enteredAt)}`}`;
  if (isStranded(entity, hosts))
    return {
      isProblem: true,
      title: `Cannot run: version ${version} has stored it, and all instances run an earlier one.`,
      error,
      notes: [
        `In ${stay}.`,
        `It takes no event and no timer fires until you deploy version ${version} or a later one.`,
        ...(status === 'parked' ? ['It was parked before the rollback.'] : []),
      ],
    };
  const events = chart && acceptedEvents(chart, state);
  const running = waiting?.promises
    .filter(({ hasResult }) => !hasResult)
    .map(promiseName)
    .join(', ');
  const awaited = running ? `${running} to finish` : events;
  const place =
    status === 'done'
      ? `Done, in ${stay}.`
      : `In ${stay}${awaited && status === 'active' ? `, waiting for ${awaited}` : ''}.`;
  const notes = [...(status === 'parked' ? resumeNotes(entity) : []), ...timerNotes(entity)];
  if (status === 'active' && events === '') notes.push('This state handles no event from outside.');
  if (status === 'active' && running && events) notes.push(`It also handles ${events}.`);
  if (!chart) notes.push(`Version ${version} has stored it, and the chart shows another version.`);
  const [first, ...others] = problemsOf(entity, rows);
  if (!first) return { isProblem: false, title: place, notes };
  return { isProblem: true, ...first, notes: [...others.map(({ title }) => title), place, ...notes] };
}
