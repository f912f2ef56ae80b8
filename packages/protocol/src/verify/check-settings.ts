// Refuses the settings of a model, simulation or lesson that would not do what they say.

import { adviceFor, misspeltName, type Places, SynodError } from '@synod/statechart/internal';
import type { AnyStateNode } from 'xstate';
import type { StateProperty } from '../define/property.ts';
import type { ClusterConfiguration, ExternalRequest } from './cluster.ts';
import type { Lesson } from './lesson.ts';
import { LESSON, MODEL, SIMULATION } from './setting-shapes.ts';
import { mismatchesOf, namesByPath } from './shape.ts';
import type { SimulationConfiguration } from './simulation.ts';
import type { CheckConfiguration, Roles } from './specification.ts';

const SHAPES = { model: MODEL, simulation: SIMULATION, lesson: LESSON };

type Owner = keyof typeof SHAPES;

/** `text` is the rest of a sentence about the setting at `path`. */
const problemOf = (owner: Owner, path: string, text: string): string => `"${path}" of the ${owner} ${text}.`;

function refuse(code: string, problems: readonly string[]): void {
  if (problems.length > 0) throw new SynodError(code, [...new Set(problems)].join(' '));
}

/** @throws SynodError `SIMULATION_INVALID`. */
export const checkLessonSettings = (lesson: Lesson, roles: Roles): void =>
  refuse('SIMULATION_INVALID', problemsOfCluster('lesson', lesson, { ...roles, ...lesson.roles }));

/** Names the setting that rules out a model's `crashStop`, and says what to do. */
export function conflictOfCrashStop({ crashStop, faults, network }: CheckConfiguration): string | undefined {
  if (!crashStop) return undefined;
  if (faults?.restarts) return '"faults.restarts"; remove one';
  return network?.order === 'duplicating'
    ? 'a "duplicating" network, in which no message is the last; use "faults.duplicates"'
    : undefined;
}

/** @throws SynodError `MODEL_INVALID`. */
export function checkModelSettings(model: CheckConfiguration, roles: Roles): void {
  const unused = (subject: string, text: string) => [problemOf('model', subject, text)];
  const { members, faults, crashStop } = model;
  const conflict = conflictOfCrashStop(model);
  refuse('MODEL_INVALID', [
    ...problemsOfCluster('model', model, roles),
    ...(itemsOf(members).some(({ changesOnRestart }) => changesOnRestart?.length)
      ? unused('members[].changesOnRestart', 'has no effect; only a simulation applies it')
      : []),
    ...(crashStop && !conflict && (faults?.crashes ?? faults?.lostDisks) === undefined
      ? unused('crashStop', 'has no effect, because no node crashes; set "faults.crashes"')
      : []),
    ...(conflict ? unused('crashStop', `has no effect with ${conflict}`) : []),
  ]);
}

/**
 * `faults` are the names of the simulator's faults.
 * @throws SynodError `SIMULATION_INVALID`.
 */
export function checkSimulationSettings(
  simulation: SimulationConfiguration,
  roles: Roles,
  faults: readonly string[],
): void {
  const unused = (subject: string, text: string) => [problemOf('simulation', subject, text)];
  const messages = Object.values(roles).flatMap((role) => Object.keys(role.messages));
  refuse('SIMULATION_INVALID', [
    ...problemsOfCluster('simulation', simulation, roles),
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
  ]);
}

type Cluster = Pick<ClusterConfiguration, 'members'> &
  Pick<Lesson, 'properties' | 'crashStop'> & {
    readonly requests?: readonly ExternalRequest[];
  };

function problemsOfCluster(owner: Owner, cluster: Cluster, roles: Roles): readonly string[] {
  const misshapen = mismatchesOf(cluster, SHAPES[owner], () => placesFor(owner)).map(({ path, text }) =>
    problemOf(owner, path, text),
  );
  const unused = (subject: string, text: string) => problemOf(owner, subject, text);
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

/** XState tries eventless transitions after any event, so a request without a handler can still move such a machine. */
const hasEventless = ({ always, states }: AnyStateNode): boolean =>
  Boolean(always?.length) || Object.values(states).some(hasEventless);

/** Describes each type of request for which the receiver's machine has no transition in any state. */
function unhandledRequests({ members, requests }: Cluster, roles: Roles): string[] {
  const typesOf = new Map(itemsOf(members).map(({ role }) => [role, new Set<unknown>()]));
  const roleOf = new Map(itemsOf(members).map(({ address, role }) => [address, role]));
  for (const { to, event } of itemsOf(requests)) typesOf.get(roleOf.get(to) as string)?.add(event?.type);
  return [...typesOf].flatMap(([role, types]) => {
    const machine = roles[role]?.machine;
    const known: readonly string[] | undefined = machine?.events;
    if (!machine || !known) return [];
    const own = known.filter((each) => !each.startsWith('xstate.'));
    return [...types]
      .filter((type) => typeof type === 'string')
      .filter((type) => !known.some((descriptor) => matches(descriptor, type)))
      .filter((type) => !hasEventless(machine.root) || misspeltName(type, own))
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

/** The items of a setting that should be a list. Its shape is judged separately. */
const itemsOf = <T>(list: readonly T[] | undefined): readonly T[] => (Array.isArray(list) ? list.filter(Boolean) : []);

/** The names of all settings by their place: first the owner's, then those of the other kind. */
function placesFor(owner: Owner): Places {
  const other = owner === 'simulation' ? 'model' : 'simulation';
  return Object.fromEntries([
    ...namesByPath(SHAPES[owner]).map(([path, names]) => [path ? `"${path}"` : 'the top level', names]),
    ...namesByPath(SHAPES[other]).map(([path, names]) => [path ? `"${path}" of a ${other}` : `a ${other}`, names]),
  ]);
}
