// Collects the values that a check has used, as the entries of a file of cases.
import { fitsDescriptor, machineAndDescendants } from '@synod/statechart/internal';
import type { AppResult, PayloadOptions } from '@synod/testgen';
import {
  type App,
  type AppRun,
  allChoices,
  casesKeyOf,
  chosenInput,
  closedGuardsOf,
  distinctByValue,
  eventDescriptorsOf,
  followSteps,
  literal,
  MAX_SAMPLE_LISTS,
  nameOfActor,
  payloadOfStep,
  type StepPayload,
  structuralKey,
  withoutType,
} from '@synod/testgen/internal';

/** The values of one payload. */
export interface CasesEntry {
  /** Its place in the cases, such as `['actors', 'pay', 'done']`. */
  readonly path: readonly string[];
  readonly values: readonly unknown[];
  /** Why the entry is only a comment. */
  readonly reason?: string | undefined;
  /** Why the search needs the entry, as a sentence without its full stop. */
  readonly need?: string | undefined;
  /** Whether recorded values have stand-ins for secrets or missing parts. Unset for inferred values. */
  readonly hasStandIns?: boolean;
}

const MAX_VALUES = 8;
/** The characters of a value that is still pleasant to edit. */
export const MAX_LENGTH = 400;
const MAX_DRAFT_VALUES = 3;
const DOUBTFUL = 'A run fails with an inferred value, but your app may never produce it';
const THROWS = 'Code throws on the inferred values that were left out';

/** Says why the source of values would not be plain data. */
export function whyUnwritable(values: readonly unknown[]): string | undefined {
  const { unwritable, helpers } = literal(values);
  if (unwritable[0]) return `${unwritable[0].what} cannot be written`;
  return helpers.size > 0 ? `they need the test doubles of '@synod/testgen/play'` : undefined;
}

const pathOf = ({ slot, type, actor, kind }: StepPayload): readonly string[] =>
  slot.type === undefined ? ['actors', nameOfActor(actor), kind] : ['events', type];

const isEmpty = (value: unknown, isEvent: boolean) =>
  isEvent ? Object.keys(Object(value)).length === 0 : value === undefined;

const differ = (lists: readonly (readonly unknown[])[]): boolean =>
  distinctByValue(lists, (list) => distinctByValue(list).map(structuralKey).sort().join()).length > 1;

/** Keeps a few values that are easy to edit. */
function draftOf(path: readonly string[], all: readonly unknown[], need: string): CasesEntry {
  const plain = all.filter((each) => !whyUnwritable([each]));
  const short = plain.filter((each) => literal(each).text.length <= MAX_LENGTH);
  return { path, values: short.length > 0 ? short.slice(0, MAX_DRAFT_VALUES) : plain.slice(0, 1), need };
}

/** Lists the first events that the runs lack, and the gaps that can be accepted. */
export function settingEntriesOf({ doubts, namedGaps = [] }: AppResult): readonly CasesEntry[] {
  const firstEvents = [...new Set(doubts.flatMap((each) => each.firstEvents ?? []))];
  const first = { path: ['firstEvents'], values: firstEvents, need: 'A run fails unless it begins with these events' };
  const gaps = distinctByValue(namedGaps, ({ name }) => name);
  return [
    ...(firstEvents.length > 0 ? [first] : []),
    ...gaps.map(({ name, text }) => ({ path: ['assume'], values: [name], need: text.replace(/\.$/, '') })),
  ];
}

/** Lists the payloads without cases or a schema, each with the values that the check has given it. */
export function usedEntriesOf(app: App, { doubts }: AppResult): readonly CasesEntry[] {
  const needs = new Map<string | undefined, string>([
    ...closedGuardsOf(app).flatMap(({ keys, cause }) => keys.map((key) => [key, `No value makes ${cause}`] as const)),
    ...doubts.map(({ cases }) => [cases, DOUBTFUL] as const),
  ]);
  const throwing = app.main.payloads.slots.namesWithSamplesLeftOut();
  const entryOf = (path: readonly string[], key: string, values: readonly unknown[], own?: string | false) => {
    const need = needs.get(key);
    if (need) return draftOf(path, values, need);
    const isLong = values.length > MAX_VALUES || values.some((each) => literal(each).text.length > MAX_LENGTH);
    const reasons = [own, whyUnwritable(values), isLong && 'they are too many or too long to list'];
    return { path, values, reason: reasons.find((each) => typeof each === 'string') };
  };
  const { tried, space } = chosenInput(app);
  const inputs =
    space?.isOpaque === false && !tried.every((each) => each === undefined) ? [distinctByValue(tried)] : [];
  const wildcards = machineAndDescendants(app.machine)
    .flatMap(eventDescriptorsOf)
    .filter((each) => each.endsWith('*'));
  const payloads = usedPayloadsOf(app).flatMap((lists) => {
    const first = lists[0]?.[0] as StepPayload;
    const { type, slot } = first;
    const used = lists.map((list) => list.map(({ value }) => (slot.isEvent ? withoutType(value) : value)));
    const values = distinctByValue(used.flat());
    if (throwing.includes(slot.what) && !needs.has(casesKeyOf(first))) needs.set(casesKeyOf(first), THROWS);
    if (!needs.has(casesKeyOf(first)) && values.every((each) => isEmpty(each, slot.isEvent))) return [];
    const varies = differ(used) || slot.lists.size >= MAX_SAMPLE_LISTS || differ([...slot.lists]);
    const isWild = slot.isEvent && wildcards.some((each) => fitsDescriptor(type, each));
    const own = (varies && 'they depend on the state') || (isWild && 'a wildcard gets only the events that have cases');
    return entryOf(pathOf(first), casesKeyOf(first), values, own);
  });
  const { callers } = app.main;
  const ofCallers =
    callers && !callers.isGiven ? [entryOf(['callers'], 'callers', callers.known, 'they depend on the state')] : [];
  return [...inputs.map((values) => entryOf(['inputs'], 'inputs', values)), ...ofCallers, ...payloads];
}

/** Returns the steps with each payload: one list for each state and each actor that has such steps. */
function usedPayloadsOf(app: App): readonly (readonly (readonly StepPayload[])[])[] {
  const found = new Map<string, Map<string, StepPayload[]>>();
  for (const [at, state] of [...app.coverage.landmarks].entries())
    for (const step of app.offRecord(() => allChoices(app, state))) {
      const payload = payloadOfStep(app, state, step);
      if (!payload || payload.slot.cases || payload.slot.drawn || payload.member.machine !== app.machine) continue;
      const key = pathOf(payload).join();
      const place = `${at} ${payload.member.name} ${payload.actor.path}`;
      const lists = found.get(key) ?? new Map<string, StepPayload[]>();
      found.set(key, lists.set(place, [...(lists.get(place) ?? []), payload]));
    }
  return [...found.values()].map((lists) => [...lists.values()]);
}

/** Returns the entries whose values the runs take. */
export function entriesIn(app: App, runs: readonly AppRun[], entries: readonly CasesEntry[]): readonly CasesEntry[] {
  const paths = runs.flatMap(({ input, steps }) =>
    followSteps(app, input, steps).map(({ step }, at, run) => {
      const payload = step && run[at - 1] && payloadOfStep(app, (run[at - 1] as (typeof run)[0]).state, step);
      return step ? payload && pathOf(payload).join() : 'inputs';
    }),
  );
  return entries.filter(({ path, reason }) => reason === undefined && paths.includes(path.join()));
}

/** Returns the cases that a file with these entries exports. */
export const casesOfEntries = (entries: readonly CasesEntry[]): PayloadOptions =>
  entries.reduce((cases, { path, values, reason }) => (reason ? cases : withValues(cases, path, values)), {});

const withValues = (holder: object | undefined, [key, ...rest]: readonly string[], values: object): object =>
  key === undefined ? values : { ...holder, [key]: withValues(Object(holder)[key], rest, values) };
