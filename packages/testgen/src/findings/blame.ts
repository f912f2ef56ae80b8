// Finds the transition that is to blame for a violation, among those of one step.
import { isObject } from '@synod/protocol/internal/values';
import {
  activeStates,
  assignmentOf,
  enqueueCallbackOf,
  type PureActorState,
  unlessThrown,
} from '@synod/statechart/internal';
import type { AnyMachineSnapshot, AnyStateNode, StateValue } from 'xstate';
import type { App } from '../app/model/app.ts';
import type { AppFailure } from '../app/model/result.ts';
import { lastOf, type TakenRun } from '../app/search/confirm.ts';
import { differingFields } from '../app/search/describe.ts';
import { judgeStep } from '../app/steps/properties.ts';
import type { ChartPart } from '../load/chart-source.ts';
import { asRecord } from '../values/as-record.ts';
import { LazySubjectState } from '../world/world.ts';
import { lineageOf, type Move, movesOf, namedParts, STUCK } from './place.ts';

/** A transition of the step with the number `step`. `part` is the transition, or an entry or exit that it runs. */
export type Blame = Move & { readonly step: number };

/** Returns undefined unless the run shows which transition is to blame. */
export function blameOf(app: App, run: TakenRun, failure: AppFailure): Blame | undefined {
  const { kind, property, deciding, story } = failure;
  const step = run.length - 1;
  if (STUCK.includes(kind)) {
    // A refusal at the end matters only if the passing run takes that event.
    const isNeeded = deciding?.instead.includes(story[step]?.[0] ?? '');
    return deciding && (refusingMove(run, deciding.step) ?? (isNeeded ? refusingMove(run, step) : undefined));
  }
  const moves = movesOf(run, step, ({ transitions }) => transitions);
  let move: Move | undefined;
  if (kind === 'stopped') move = soleRunner(moves, (action) => asRecord(action).type === 'xstate.sendTo');
  else if (kind === 'always' || kind === 'step') move = breakingMove(app, run, property, moves);
  return move && { ...move, step };
}

/** Returns the only transition whose guard has refused the event of a step. */
function refusingMove(run: TakenRun, step: number): Blame | undefined {
  if (movesOf(run, step, ({ transitions }) => transitions).length > 0) return undefined;
  const [first, ...others] = movesOf(run, step, ({ guards }) => guards);
  return first && others.every(({ transition }) => transition === first.transition) ? { ...first, step } : undefined;
}

/** Undoes each change of the last step by itself. Returns the move whose change the property cannot bear. */
function breakingMove(app: App, run: TakenRun, property: string, moves: readonly Move[]): Move | undefined {
  const { state, step } = lastOf(run);
  const before = run.at(-2)?.state;
  const earlier = ({ member, actor }: Move) => before?.worlds.get(member)?.open.actors.get(actor.ref)?.snapshot;
  const holdsWith = ({ member, actor }: Move, change: () => Partial<AnyMachineSnapshot>) =>
    unlessThrown(() => {
      const { open, keys } = state.worlds.get(member) as LazySubjectState;
      const snapshot = { ...actor.snapshot, ...change() } as PureActorState['snapshot'];
      const actors = new Map(open.actors).set(actor.ref, { ...actor, snapshot });
      const worlds = new Map(state.worlds).set(member, new LazySubjectState({ ...open, actors }, keys));
      const { violations } = judgeStep(app, before ?? state, { ...state, worlds }, step);
      return violations.every((each) => each.property !== property);
    });
  for (const move of moves.filter(earlier)) {
    const now = move.actor.snapshot.context;
    const old = earlier(move)?.context;
    const own = moves.filter(({ actor }) => actor === move.actor);
    for (const field of differingFields(now, old)) {
      const decides = holdsWith(move, () => ({ context: { ...now, [field]: old[field] } }));
      const writer = decides && soleRunner(own, (action) => mayAssign(action, field));
      if (writer) return writer;
    }
  }
  return moves.findLast((move) => {
    const { state: source } = move.part;
    const [target] = move.targets;
    const old = earlier(move);
    if (!target || !old) return false;
    const { value = {}, context, children } = move.actor.snapshot;
    const wasActive = activeStates(old).some(({ id }) => id === source.id);
    const left = wasActive ? old.value : source.path.reduceRight((inner, key) => ({ [key]: inner }), {});
    const stayed = { value: withBranchOf(left, value, target.path), context };
    return holdsWith(move, () => ({ ...source.machine.resolveState(stayed), children }));
  });
}

/** Takes the branch of a state value that leads to `path` from `old`, and the other regions from `now`. */
function withBranchOf(old: unknown, now: unknown, [key, ...rest]: readonly string[]): StateValue {
  const from = asRecord(old);
  const to = asRecord(now);
  const isShared = key !== undefined && [old, now].every((each) => isObject(each) && Object.hasOwn(each, key));
  return (isShared ? { ...to, [key]: withBranchOf(from[key], to[key], rest) } : old) as StateValue;
}

function mayAssign(action: object, field: string): boolean {
  const assignment = assignmentOf(action);
  return typeof assignment === 'function' || field in asRecord(assignment);
}

/** Returns the move that may run a kind of action, if there is only one. `enqueueActions` may run any. */
function soleRunner(moves: readonly Move[], isWanted: (action: object) => boolean): Move | undefined {
  const runners = moves.flatMap((move) => {
    const { actions: named } = move.part.state.machine.implementations;
    const mayRun = (action: unknown) => {
      const code = typeof action === 'function' ? action : named[String(asRecord(action).type ?? action)];
      return code && (enqueueCallbackOf(code) || isWanted(code));
    };
    const [part, other] = partsRunBy(move).flatMap(([each, actions]) => (actions.some(mayRun) ? each : []));
    return part ? { ...move, part: other ? move.part : part } : [];
  });
  const [first] = runners;
  const isSole = runners.every(({ actor, transition }) => actor === first?.actor && transition === first.transition);
  return isSole ? first : undefined;
}

/** Lists a move's transition, and each exit and entry that it may run, with their actions. */
function partsRunBy({ part, actions, targets }: Move): readonly (readonly [ChartPart, readonly unknown[]])[] {
  const below = (one: AnyStateNode, other: AnyStateNode, key: string) =>
    [...namedParts(lineageOf(one).find((each) => !lineageOf(other).includes(each)) ?? one)]
      .filter(([, { keys }]) => keys[0] === key)
      .map(([, each, code]) => [each, code.actions] as const);
  const { state } = part;
  return [[part, actions], ...targets.flatMap((to) => [...below(state, to, 'exit'), ...below(to, state, 'entry')])];
}
