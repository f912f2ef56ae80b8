import { userPlaceOf } from '@synod/files/internal/modules';
import {
  activeStates,
  functionsIn,
  invocationsOf,
  machineAndDescendants,
  type PureActorRef,
  type PureActorState,
  type PureStepResult,
  parentOf,
  stateTitle,
} from '@synod/statechart/internal';
import type { AnyStateMachine, AnyStateNode } from 'xstate';
import type { AssumedPlace } from '../app/model/assumptions.ts';
import type { AppMember } from '../app/model/member.ts';
import type { AppFinding } from '../app/model/result.ts';
import type { MemberStep } from '../app/model/state.ts';
import { waitingStatesIn } from '../app/model/waiting-states.ts';
import { lastOf, type TakenRun } from '../app/search/confirm.ts';
import type { ChartPart, SourceLine } from '../load/chart-source.ts';
import type { MachineViolation } from '../properties/property.ts';
import { asRecord } from '../values/as-record.ts';
import { invocationOf } from './probe.ts';

/** The violations that concern the state in which a run stays. */
export const STUCK: readonly string[] = ['leadsTo', 'eventually', 'deadlock'];

/** Returns the code or the part of a chart that the end of a run concerns. */
export function placeOfRun(
  run: TakenRun,
  violation?: MachineViolation | AppFinding,
): ChartPart | SourceLine | undefined {
  const waits = violation?.kind === 'stuck' ? waitingStatesIn(lastOf(run).state).map(({ wait }) => wait) : [];
  const wait = waits.find(({ node }) => violation?.message.includes(` ${stateTitle(node.id)} `));
  if (wait) return { state: wait.owner, keys: wait.invoke ? ['invoke', wait.owner.invoke.indexOf(wait.invoke)] : [] };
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
  const state = innermostState(machineAt(path) ?? machineAt(''));
  if (promise) return invocationAt(actors, promise) ?? state;
  if (step.failure) return throwingCode(step) ?? partNamedIn(step.error?.message ?? '', step.member.machine) ?? state;
  if (STUCK.includes(violation?.kind ?? '')) return innermostState(machineAt(''));
  const [first, ...others] = movesOf(run, index, ({ transitions }) => transitions);
  if (!first || others.every(({ transition }) => transition === first.transition)) return first?.part ?? state;
  // Any of the transitions may be the cause, so the place is the state that contains them all.
  const around = lineageOf(first.part.state).findLast((each) =>
    others.every(({ part }) => lineageOf(part.state).includes(each)),
  );
  return { state: around ?? step.member.machine.root, keys: [] };
}

/** Lists the states from the root down to a state. */
export const lineageOf = (state: AnyStateNode): readonly AnyStateNode[] =>
  state.parent ? [...lineageOf(state.parent), state] : [state];

/** A transition of one actor. */
export interface Move {
  readonly member: AppMember;
  /** The actor after the step, or before it if the step has removed it. */
  readonly actor: PureActorState;
  readonly transition: string;
  readonly part: ChartPart;
  readonly actions: readonly unknown[];
  readonly targets: readonly AnyStateNode[];
}

/** Finds the transitions that `select` names in the step with the number `index`. */
export const movesOf = (
  run: TakenRun,
  index: number,
  select: (result: PureStepResult) => PureStepResult['transitions'],
): readonly Move[] =>
  (run[index]?.members ?? []).flatMap(({ member, world, result }) => {
    const worlds = [world, run[index - 1]?.state.worlds.get(member)];
    const actors = worlds.flatMap((each) => [...(each?.open.actors.values() ?? [])]);
    return (result ? select(result) : []).flatMap(({ actor: path, transition }) => {
      const actor = actors.find((each) => each.path === path && each.kind === 'machine');
      const root = actor?.snapshot.machine?.root;
      const [, part, code] = (root && [...namedParts(root)].find(([name]) => name === transition)) ?? [];
      if (!actor || !part || !code) return [];
      return { member, actor, transition, part, actions: code.actions, targets: code.target ?? [] };
    });
  });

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

type Code = Parameters<typeof functionsIn>[1] & { readonly target?: readonly AnyStateNode[] | undefined };
type NamedPart = readonly [name: string, part: ChartPart, code: Code];

export function* namedParts(state: AnyStateNode): Generator<NamedPart> {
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
