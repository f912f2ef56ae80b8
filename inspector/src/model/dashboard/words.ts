import type { Chart } from '@synod/protocol';
import { errorWithCause, times } from '../app/entity-status.ts';
import type { FoundEntity } from '../system/entity-scans.ts';
import { type Hosts, isStranded } from '../system/stranded.ts';
import { formatAge } from '../time-text.ts';
import { statesByPath } from './states.ts';

export const formatCount = (count: number): string => count.toLocaleString('en');

/** Names that may be plurals already, and common names that English does not count. */
const UNCOUNTABLE = /[^su]s$|^(stock|inventory|billing|shipping|onboarding|data|feedback|equipment|mail|staff)$/i;

/** `orders`, or `inbox entities` where an s alone may be wrong. */
export const pluralOf = (name: string): string =>
  /[^\d_hsxyz-]$/i.test(name) && !UNCOUNTABLE.test(name) ? `${name}s` : `${name} entities`;

export const countOf = (count: number, name: string): string =>
  `${formatCount(count)} ${count !== 1 ? pluralOf(name) : UNCOUNTABLE.test(name) ? `${name} entity` : name}`;

/** Counts of this age are no longer stated as present facts. */
export const isOldCount = (ageMs: number): boolean => ageMs >= 10_000;

/** The end of a heading above counts. */
export const asOf = (ageMs = 0): string => (isOldCount(ageMs) ? `, ${formatAge(ageMs)} ago` : '');

/** An error without the words that many errors share. */
export const shortError = (error: string): string =>
  error
    .replace(/^Error: /, '')
    .replace(
      /^SNAPSHOT_MISMATCH: The stored state of the actor ".*?" (.*?)(\. Nothing was.*)?$/s,
      'the stored state $1',
    );

function promiseText(promise: NonNullable<FoundEntity['waiting']>['promises'][number]): string {
  const { src, failures } = promise;
  const error = errorWithCause(promise);
  const facts = [failures && `failed ${times(failures)}`, error && `last error: ${shortError(error)}`].filter(Boolean);
  return `the result of ${src.startsWith('xstate.') ? 'an invoked actor' : src}${facts.length > 0 ? ` (${facts.join(', ')})` : ''}`;
}

/** Says what can move an entity on. */
export function waitingText(entity: FoundEntity, chart: Chart, now: number, hosts: Hosts): string {
  const { status, states, error, waiting, refused, failed } = entity;
  if (isStranded(entity, hosts)) return `needs an instance of version ${entity.version} or later`;
  if (error !== undefined) return shortError(error);
  if (!waiting) return '';
  const { dueAt, promises, messages, unsent } = waiting;
  const parts = messages.map(
    ({ name, id, type, obstacle }) => `delivery of ${type} to ${name}/${id}${obstacle ? ` (${obstacle})` : ''}`,
  );
  if (unsent > messages.length) parts.push(countOf(unsent - messages.length, 'more message'));
  if (status !== 'active') return parts.join('; ');
  parts.push(...promises.map(promiseText));
  const known = statesByPath(chart);
  const events = [...states.toReversed().flatMap((path) => known.get(path) ?? []), chart.root]
    .flatMap(({ transitions }) => transitions)
    .filter(({ kind, event }) => kind === 'event' && !event.startsWith('xstate.'));
  const leaving = events.filter(({ targets }) => targets.length > 0);
  const names = (leaving.length > 0 ? leaving : events).map(({ event, guard }) =>
    guard ? `${event} [${guard}]` : event,
  );
  if (names.length > 0) parts.push([...new Set(names)].join(' or '));
  if (dueAt !== undefined)
    parts.push(dueAt >= now ? `a timer in ${formatAge(dueAt - now)}` : `a timer, due ${formatAge(now - dueAt)} ago`);
  if (refused !== undefined) parts.push(`${refused} was refused`);
  if (failed) parts.push(`${failed.actor} has failed: ${shortError(failed.error)}`);
  if (parts.length > 0) return parts.join('; ');
  return states.every((path) => known.has(path)) ? 'nothing: its state has no event, timer or promise' : 'a migration';
}
