import type { EntityAnswer } from '../system/entities.ts';
import type { EntityCounts, EntityFilter, EntityTrouble, TroubleScan } from '../system/entity-scans.ts';
import { isStranded } from '../system/stranded.ts';
import { formatAge } from '../time-text.ts';
import { leafPaths, unchartedStates } from './states.ts';
import { DEAD_LETTERS_ADVICE, presentTroubles, TROUBLE_ADVICE } from './troubles.ts';
import { countOf, formatCount, isOldCount, pluralOf, shortError } from './words.ts';

export interface Headline {
  readonly title: string;
  readonly detail: string;
  /** Selects the entities that it concerns. */
  readonly filter?: EntityFilter;
  /** The trouble that it describes, and the number of entities that it names. */
  readonly about?: { readonly trouble: EntityTrouble; readonly count: number };
}

function verb(count: number, ageMs: number): string {
  if (isOldCount(ageMs)) return count === 1 ? 'was' : 'were';
  return count === 1 ? 'is' : 'are';
}

const subject = (count: number, name: string, ageMs: number): string =>
  `${isOldCount(ageMs) ? `${formatAge(ageMs)} ago, ` : ''}${countOf(count, name)} ${verb(count, ageMs)}`;

/** The versions that have stored entities and are newer than all instances, as after a rollback. */
export const strandedVersions = ({ members }: EntityAnswer<'overview'>, { versions }: EntityCounts) =>
  Object.entries(versions)
    .map(([version, count]) => ({ version: Number(version), count }))
    .filter((stored) => isStranded(stored, members));

const wordsOf = (trouble: EntityTrouble): string => (trouble === 'failed' ? 'waiting after a failed call' : trouble);

/** Names all troubles in the summary. `counted` is preferred if it says the same with more detail. */
export function troubleHeadline(
  name: string,
  { result, ageMs }: TroubleScan,
  counted?: Headline,
): Headline | undefined {
  const [first, ...others] = presentTroubles(result);
  const deadLetters = result?.deadLetters.count ?? 0;
  const letters = `${subject(deadLetters, 'dead letter', first ? 0 : ageMs)} waiting.`;
  if (!first) return deadLetters > 0 ? { title: letters, detail: DEAD_LETTERS_ADVICE } : undefined;
  const { trouble, count } = first;
  if (others.length + deadLetters === 0 && counted?.about?.trouble === trouble && counted.about.count === count)
    return counted;
  const parts = [
    `${subject(count, name, ageMs)} ${wordsOf(trouble)}`,
    ...others.map((each) => `${formatCount(each.count)} ${wordsOf(each.trouble)}`),
  ];
  return {
    title: `${new Intl.ListFormat('en-GB').format(parts)}.${deadLetters > 0 ? ` ${letters}` : ''}`,
    detail: TROUBLE_ADVICE[trouble],
    filter: { trouble },
  };
}

/** The title for a summary that counts no trouble. */
function calmTitle(name: string, { result, failure, ageMs }: TroubleScan): string {
  if (!result || failure !== undefined) return `It is not known whether any ${pluralOf(name)} are in trouble.`;
  const none = isOldCount(ageMs) ? `${formatAge(ageMs)} ago, no` : 'No';
  return `${none} ${pluralOf(name)} ${verb(0, ageMs)} parked, stranded, failed, retrying or overdue.`;
}

/**
 * States the most urgent fact about the entities of one type, as counted at the time `at`, which was `ageMs` ago.
 * The `summary` words the case in which the counts show no trouble.
 */
export function headlineOf(
  name: string,
  overview: EntityAnswer<'overview'>,
  counts: EntityCounts,
  at: number,
  ageMs = 0,
  summary?: TroubleScan,
): Headline {
  const { total, parked, done, states } = counts;
  if (total === 0)
    return {
      title: isOldCount(ageMs)
        ? `${formatAge(ageMs)} ago, there were no ${pluralOf(name)}.`
        : `There are no ${pluralOf(name)} yet.`,
      detail: 'They appear when the app creates them.',
    };
  const [stranded] = strandedVersions(overview, counts);
  if (stranded && stranded.count >= parked)
    return {
      title: `${subject(stranded.count, name, ageMs)} stored by version ${stranded.version}, which no instance runs.`,
      detail: 'Deploy that version or a later one.',
      filter: { version: stranded.version },
      about: { trouble: 'stranded', count: stranded.count },
    };
  if (parked > 0) return { ...parkedHeadline(name, counts, at, ageMs), about: { trouble: 'parked', count: parked } };
  const lacking = unchartedStates(overview.chart, counts).find((state) => state.count > state.done);
  if (lacking)
    return {
      title: `${subject(lacking.count, name, ageMs)} stored in ${lacking.path}, which this chart lacks.`,
      detail: 'Call migrateAll() with a migration from that state.',
      filter: { state: lacking.path },
    };
  const active = `${subject(total - done, name, ageMs)} active`;
  const title = summary ? calmTitle(name, summary) : `${active}, and none ${verb(1, ageMs)} parked.`;
  const lead = summary ? `${active}. ` : '';
  const leaves = leafPaths(states.map(({ path }) => path));
  const [longest] = states
    .flatMap(({ path, since }) => (since !== undefined && leaves.includes(path) ? { path, since } : []))
    .sort((a, b) => a.since - b.since);
  if (!longest) return { title, detail: `${lead}${countOf(done, name)} ${verb(done, ageMs)} done.` };
  const stay = counts.versions.unknown ? 'known stay' : 'stay';
  const detail = `${lead}The longest ${stay} ${verb(1, ageMs)} ${formatAge(at - longest.since)}, in ${longest.path}.`;
  return { title, detail, filter: { state: longest.path } };
}

function parkedHeadline(
  name: string,
  { parked, states, causes: [cause] }: EntityCounts,
  at: number,
  ageMs: number,
): Headline {
  const shared = leafPaths(states.filter((state) => state.parked === parked).map(({ path }) => path));
  const title = `${subject(parked, name, ageMs)} parked${shared.length > 0 ? ` in ${shared.join(' and ')}` : ''}.`;
  const filter = { status: 'parked' } as const;
  if (cause?.error === undefined) return { title, detail: 'The list shows the errors.', filter };
  const { count, error, isVaried, firstAt = at } = cause;
  const who = count < parked ? `${formatCount(count)} of them` : parked === 1 ? 'It' : 'All';
  const when = `${count > 1 ? 'the first ' : ''}${formatAge(at + ageMs - firstAt)} ago`;
  return {
    title,
    detail: `${who} failed with ${isVaried ? 'errors like ' : ''}“${shortError(error)}”, ${when}.`,
    filter,
  };
}
