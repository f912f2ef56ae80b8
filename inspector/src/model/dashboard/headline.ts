import type { EntityAnswer } from '../system/entities.ts';
import type { EntityCounts, EntityFilter } from '../system/entity-scans.ts';
import { isStranded } from '../system/stranded.ts';
import { formatAge } from '../time-text.ts';
import { leafPaths, unchartedStates } from './states.ts';
import { countOf, formatCount, isOldCount, pluralOf, shortError } from './words.ts';

export interface Headline {
  readonly title: string;
  readonly detail: string;
  /** Selects the entities that it concerns. */
  readonly filter?: EntityFilter;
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

/** States the most urgent fact about the entities of one type, as counted at the time `at`, which was `ageMs` ago. */
export function headlineOf(
  name: string,
  overview: EntityAnswer<'overview'>,
  counts: EntityCounts,
  at: number,
  ageMs = 0,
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
    };
  if (parked > 0) return parkedHeadline(name, counts, at, ageMs);
  const lacking = unchartedStates(overview.chart, counts).find((state) => state.count > state.done);
  if (lacking)
    return {
      title: `${subject(lacking.count, name, ageMs)} stored in ${lacking.path}, which this chart lacks.`,
      detail: 'Call migrateAll() with a migration from that state.',
      filter: { state: lacking.path },
    };
  const title = `${subject(total - done, name, ageMs)} active, and none ${verb(1, ageMs)} parked.`;
  const leaves = leafPaths(states.map(({ path }) => path));
  const [longest] = states
    .flatMap(({ path, since }) => (since !== undefined && leaves.includes(path) ? { path, since } : []))
    .sort((a, b) => a.since - b.since);
  if (!longest) return { title, detail: `${countOf(done, name)} ${verb(done, ageMs)} done.` };
  const stay = counts.versions.unknown ? 'known stay' : 'stay';
  const detail = `The longest ${stay} ${verb(1, ageMs)} ${formatAge(at - longest.since)}, in ${longest.path}.`;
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
