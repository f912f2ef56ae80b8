import { userPlaceOf } from '@synod/files/internal/modules';
import { machineAndDescendants } from '@synod/protocol/internal';
import {
  activeStates,
  functionsIn,
  invocationsOf,
  type PureActorRef,
  type PureActorState,
  parentOf,
} from '@synod/statechart/internal';
import type { AnyStateMachine, AnyStateNode } from 'xstate';
import type { AssumedPlace } from '../app/assumptions.ts';
import { lastOf, type TakenRun } from '../app/confirm.ts';
import type { MemberStep } from '../app/state.ts';
import type { ChartPart, SourceLine } from '../load/chart-source.ts';
import type { MachineViolation } from '../properties/property.ts';
import { asRecord } from '../values/as-record.ts';
import { invocationOf } from './probe.ts';

/** The violations that concern the state in which a run stays. */
const STUCK: readonly string[] = ['leadsTo', 'eventually', 'deadlock'];

/** Returns the code or the part of a chart that the end of a run concerns. */
export function placeOfRun(run: TakenRun, violation?: MachineViolation): ChartPart | SourceLine | undefined {
  // A fake, a fault or a deadline can end a run without a step of a machine.
  const index = run.findLastIndex(({ members }) => members.length > 0);
  const { members } = run[index] ?? lastOf(run);
  const step = members.find(({ failure }) => failure) ?? (members[0] as MemberStep);
  const before = run[index - 1]?.state.worlds.get(step.member);
  const actors = [step.world, before].flatMap((world) => [...(world?.open.actors.values() ?? [])]);
  const machineAt = (path: string) => actors.find((each) => each.path === path && each.kind === 'machine');
  const { action } = step.input;
  const path = ('path' in action && action.path) || '';
  const last = lastOf(run).step;
  const promise = last && 'effect' in last ? last.effect : step.isUnhandled && path;
  const taken = step.result?.transitions ?? [];
  const mover = taken.findLast(({ actor }) => actor === '') ?? taken.at(-1);
  const state = innermostState(machineAt(path) ?? machineAt(''));
  if (promise) return invocationAt(actors, promise) ?? state;
  if (step.failure) return throwingCode(step) ?? partNamedIn(step.failure.message, step.member.machine) ?? state;
  if (STUCK.includes(violation?.kind ?? '')) return innermostState(machineAt(''));
  // The first transition of an actor is the one that its event caused.
  const cause = taken.find(({ actor }) => actor === mover?.actor);
  const machine = (cause && machineAt(cause.actor)?.snapshot.machine) ?? step.member.machine;
  return (cause && partNamedIn(cause.transition, machine)) ?? state;
}

function invocationAt(actors: readonly PureActorState[], path: string): ChartPart | undefined {
  const ref = actors.find((each) => each.path === path)?.ref as PureActorRef;
  const parents = actors.filter((each) => ref && each.ref === parentOf(ref));
  return parents.flatMap((parent) => invocationOf(parent, ref) ?? [])[0];
}

/** Returns the innermost state that contains all active ones. */
function innermostState(actor: PureActorState | undefined): ChartPart | undefined {
  const active = actor ? activeStates(actor.snapshot).toSorted((a, b) => a.order - b.order) : [];
  const state = active.find(({ type }) => type !== 'compound');
  return state && { state, keys: [] };
}

function throwingCode({ thrown }: MemberStep): SourceLine | undefined {
  const [, file, line] = /^(.*):(\d+)$/.exec(userPlaceOf(thrown) ?? '') ?? [];
  return file === undefined ? undefined : { file, line: Number(line) };
}

/** Returns the transition, entry or exit that a text names. */
export function partNamedIn(text: string, machine: AnyStateMachine): ChartPart | undefined {
  const named = machineAndDescendants(machine)
    .flatMap(({ root }) => [...namedParts(root)])
    .filter(([name]) => ` ${text} `.includes(` ${name}`));
  return named[0]?.[1];
}

/** Returns the first part of a chart that uses a function or invokes a logic. */
export function partOfPlace(place: AssumedPlace, roots: readonly AnyStateMachine[]): ChartPart | undefined {
  if ('keys' in place) return place;
  if ('place' in place)
    return partNamedIn(place.place, place.machine) ?? (place.collect && partOfPlace(place.collect, roots));
  for (const machine of roots.flatMap(machineAndDescendants)) {
    const id = 'logic' in place && invocationsOf(machine).find(({ logic }) => logic === place.logic)?.id;
    for (const [, part, code] of namedParts(machine.root)) {
      const index = part.state.invoke.findIndex((each) => each.id === id || each.input === place);
      if (index >= 0) return { state: part.state, keys: ['invoke', index] };
      if (functionsIn(machine, code).some(({ fn }) => fn === place)) return part;
    }
  }
  return undefined;
}

type NamedPart = readonly [name: string, part: ChartPart, code: Parameters<typeof functionsIn>[1]];

function* namedParts(state: AnyStateNode): Generator<NamedPart> {
  for (const key of ['entry', 'exit'] as const)
    yield [`the ${key} of ${state.id} `, { state, keys: [key] }, { actions: state[key] }];
  for (const [event, candidates] of [...state.transitions, ['always', state.always ?? []] as const])
    for (const [index, candidate] of candidates.entries())
      yield [`${state.id}#${event}[${index}]`, { state, keys: [...keysOfEvent(state, event), index] }, candidate];
  for (const child of Object.values(state.states)) yield* namedParts(child);
}

const INVOKE_EVENTS = { onDone: 'done.actor', onError: 'error.actor', onSnapshot: 'snapshot' };

/** Returns the keys under which a state's config has the transitions for an event. */
function keysOfEvent({ config, invoke, after }: AnyStateNode, event: string): ChartPart['keys'] {
  if (event in asRecord(config.on)) return ['on', event];
  for (const [key, type] of Object.entries(INVOKE_EVENTS)) {
    const index = invoke.findIndex(({ id }) => event === `xstate.${type}.${id}`);
    if (index >= 0) return ['invoke', index, key];
  }
  const timed = after.find(({ eventType }) => eventType === event);
  return timed ? ['after', String(timed.delay)] : [event === 'always' ? event : 'onDone'];
}
