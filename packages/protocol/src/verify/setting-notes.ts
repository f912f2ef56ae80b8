// Finds the settings of a model or simulation that do not do what they say.

import { adviceFor, type Places, SynodError } from '@synod/statechart/internal';
import type { StateProperty } from '../define/property.ts';
import type { ClusterConfiguration, ExternalRequest } from './cluster.ts';
import type { Lesson } from './lesson.ts';
import { LESSON, MODEL, SIMULATION } from './setting-shapes.ts';
import { mismatchesOf, namesByPath } from './shape.ts';
import type { SimulationConfiguration } from './simulation.ts';
import type { CheckConfiguration, Roles } from './specification.ts';

/** A remark on a setting of a model or simulation. It changes no verdict, also with `strict`. */
export interface SettingNote {
  /** `SETTING_UNKNOWN`, `SETTING_MISSHAPEN` or `SETTING_UNUSED`. */
  readonly code: string;
  /** The path of the setting, such as `faults.drop` or `members[].stable`. */
  readonly subject: string;
  readonly message: string;
}

const SHAPES = { model: MODEL, simulation: SIMULATION, lesson: LESSON };

type Owner = keyof typeof SHAPES;

/** `text` is the rest of a sentence about the setting. */
export const settingNote = (code: string, owner: Owner, subject: string, text: string): SettingNote => ({
  code,
  subject,
  message: `"${subject}" of the ${owner} ${text}.`,
});

/** Joins lists of notes, and keeps one of each message. The result does not depend on their order. */
export const mergeNotes = (...lists: (readonly SettingNote[] | undefined)[]): readonly SettingNote[] =>
  [...new Map(lists.flatMap((list = []) => list).map((note) => [note.message, note])).values()].sort((a, b) =>
    a.message < b.message ? -1 : 1,
  );

export const notesOfLesson = (lesson: Lesson, roles: Roles): readonly SettingNote[] =>
  notesOfCluster('lesson', lesson, { ...roles, ...lesson.roles });

/** Names the setting that rules out a model's `crashStop`, and says what to do. */
export function conflictOfCrashStop({ crashStop, faults, network }: CheckConfiguration): string | undefined {
  if (!crashStop) return undefined;
  if (faults?.restarts) return '"faults.restarts"; remove one';
  return network?.order === 'duplicating'
    ? 'a "duplicating" network, in which no message is the last; use "faults.duplicates"'
    : undefined;
}

export function notesOfModel(model: CheckConfiguration, roles: Roles): readonly SettingNote[] {
  const unused = (subject: string, text: string) => [settingNote('SETTING_UNUSED', 'model', subject, text)];
  const { members, faults, crashStop } = model;
  const conflict = conflictOfCrashStop(model);
  return [
    ...notesOfCluster('model', model, roles),
    ...(itemsOf(members).some(({ changesOnRestart }) => changesOnRestart?.length)
      ? unused('members[].changesOnRestart', 'has no effect; only a simulation applies it')
      : []),
    ...(crashStop && !conflict && !faults?.crashes && !faults?.lostDisks
      ? unused('crashStop', 'has no effect, because no node crashes; set "faults.crashes"')
      : []),
    ...(conflict ? unused('crashStop', `has no effect with ${conflict}`) : []),
  ];
}

/** `faults` are the names of the simulator's faults. */
export function notesOfSimulation(
  simulation: SimulationConfiguration,
  roles: Roles,
  faults: readonly string[],
): readonly SettingNote[] {
  const unused = (subject: string, text: string) => [settingNote('SETTING_UNUSED', 'simulation', subject, text)];
  const messages = Object.values(roles).flatMap((role) => Object.keys(role.messages));
  return [
    ...notesOfCluster('simulation', simulation, roles),
    ...(itemsOf(simulation.requests).some(({ times }) => times === 'always')
      ? unused('requests[].times', 'has no effect; a simulation makes each request once, at its "atMs"')
      : []),
    ...itemsOf(simulation.faults)
      .flatMap((list) => String(list).split(','))
      .map((fault) => fault.trim().replace(/:.*/, ''))
      .filter((name) => ![...faults, 'all', 'none', ''].includes(name))
      .flatMap((name) => unused('faults', `has "${name}", which is no fault${advice(name, faults)}`)),
    ...itemsOf(simulation.majority?.forksAfter)
      .filter((type) => typeof type === 'string' && !messages.includes(type))
      .flatMap((type) =>
        unused('majority.forksAfter', `has "${type}", which no role declares${advice(type, messages)}`),
      ),
  ];
}

/**
 * Calls a function that uses a configuration. A misshapen setting can make it throw a `TypeError`.
 * @throws SynodError `code` in place of that error, with the notes.
 */
export function explainedBy<T>(notes: readonly SettingNote[], code: string, read: () => T): T {
  try {
    return read();
  } catch (cause) {
    if (!(cause instanceof TypeError) || !notes.some((note) => note.code === 'SETTING_MISSHAPEN')) throw cause;
    const text = notes.map(({ message }) => message).join(' ');
    throw new SynodError(code, `${text} The run failed with "${cause.message}".`, { cause });
  }
}

type Cluster = Pick<ClusterConfiguration, 'members'> &
  Pick<Lesson, 'properties' | 'crashStop'> & {
    readonly requests?: readonly ExternalRequest[];
  };

function notesOfCluster(owner: Owner, cluster: Cluster, roles: Roles): readonly SettingNote[] {
  const misshapen = mismatchesOf(cluster, SHAPES[owner], () => placesFor(owner)).map(({ path, isUnknown, text }) =>
    settingNote(isUnknown ? 'SETTING_UNKNOWN' : 'SETTING_MISSHAPEN', owner, path, text),
  );
  const unused = (subject: string, text: string) => settingNote('SETTING_UNUSED', owner, subject, text);
  return [
    ...misshapen,
    ...itemsOf(cluster.properties)
      .filter((property) => property.kind !== 'leadsTo' && (property as StateProperty).when)
      .map(({ name }) => unused('properties[].when', `has no effect in "${name}"; only the kind "leadsTo" has one`)),
    ...unhandledRequests(cluster, roles).map((text) => unused('requests[].event', text)),
    // A lesson may have `crashStop` only to offer no restart.
    ...(owner === 'lesson' ? [] : unhandledDetection(cluster, roles)).map((text) => unused('crashStop', text)),
  ];
}

/** Describes each type of request for which the receiver's machine has no transition in any state. */
function unhandledRequests({ members, requests }: Cluster, roles: Roles): string[] {
  const typesOf = new Map(itemsOf(members).map(({ role }) => [role, new Set<unknown>()]));
  const roleOf = new Map(itemsOf(members).map(({ address, role }) => [address, role]));
  for (const { to, event } of itemsOf(requests)) typesOf.get(roleOf.get(to) as string)?.add(event?.type);
  return [...typesOf].flatMap(([role, types]) => {
    const known: readonly string[] | undefined = roles[role]?.machine?.events;
    if (!known) return [];
    const own = known.filter((each) => !each.startsWith('xstate.'));
    return [...types]
      .filter((type) => typeof type === 'string')
      .filter((type) => !known.some((descriptor) => matches(descriptor, type)))
      .map((type) => `has the type "${type}", for which the role "${role}" has no transition${advice(type, own)}`);
  });
}

/** Describes the event of `crashStop` if no member's machine has a transition for it. */
function unhandledDetection({ members, crashStop }: Cluster, roles: Roles): string[] {
  const all = itemsOf(members);
  if (typeof crashStop !== 'function') return [];
  const known = all.flatMap(({ role }): readonly string[] => roles[role]?.machine?.events ?? []);
  const types = new Set<unknown>();
  for (const { address } of all) {
    try {
      types.add(crashStop(address)?.type);
    } catch {
      // The function need not accept a member that never crashes.
    }
  }
  const own = [...new Set(known)].filter((each) => !each.startsWith('xstate.'));
  const named = [...types].filter((type) => typeof type === 'string');
  if (named.some((type) => known.some((descriptor) => matches(descriptor, type)))) return [];
  return named.map((type) => `returns the type "${type}", for which no member has a transition${advice(type, own)}`);
}

const matches = (descriptor: string, type: string): boolean =>
  descriptor === type ||
  descriptor === '*' ||
  (descriptor.endsWith('.*') && `${type}.`.startsWith(descriptor.slice(0, -1)));

const advice = (name: string, names: readonly string[]): string =>
  names.length > 0 ? `; ${adviceFor(name, names, {})}` : '';

/** The items of a setting that should be a list. Its shape has a note of its own. */
const itemsOf = <T>(list: readonly T[] | undefined): readonly T[] => (Array.isArray(list) ? list.filter(Boolean) : []);

/** The names of all settings by their place: first the owner's, then those of the other kind. */
function placesFor(owner: Owner): Places {
  const other = owner === 'simulation' ? 'model' : 'simulation';
  return Object.fromEntries([
    ...namesByPath(SHAPES[owner]).map(([path, names]) => [path ? `"${path}"` : 'the top level', names]),
    ...namesByPath(SHAPES[other]).map(([path, names]) => [path ? `"${path}" of a ${other}` : `a ${other}`, names]),
  ]);
}
