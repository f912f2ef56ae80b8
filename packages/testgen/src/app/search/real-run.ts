import {
  type ActorStep,
  hasBeenStopped,
  isProcessingEvents,
  type PureStepInput,
  pathOf,
  snapshotOf,
  takeActorStep,
  VirtualTimers,
} from '@synod/statechart/internal';
import type { AnyActorRef, AnyMachineSnapshot, InspectionEvent } from 'xstate';
import { MachineRun } from '../../play/machine-adapter.ts';
import { valueText } from '../../values/cycles.ts';
import { withActorPaths } from '../../values/refs.ts';
import { drawnFor } from '../../world/model.ts';
import { type AppMember, activeActorsOf, type MemberInput } from '../model/member.ts';
import type { AppTransition, MemberStep } from '../model/state.ts';
import { effectiveDelay } from '../model/zone.ts';

/** A step with more inspection events is an endless loop. */
const MAX_INSPECTIONS = 20_000;

/** Receives XState's inspection events, with the deployed machine and the number of the step. */
export type RunInspector = (event: InspectionEvent, machine: string, step: number) => void;

/** Repeats a run under XState's `createActor`. Returns whether every step has the same result. */
export function repeatsUnderXState(run: readonly AppTransition[], inspect?: RunInspector): boolean {
  const actors = new Map<AppMember, RealMember>();
  return run.every(({ members }, index) =>
    members.every((step) => {
      const { member, input, failure } = step;
      const real = (input.action.kind !== 'start' && actors.get(member)) || new RealMember(member);
      const isSame = real.take(step, (event) => failure?.kind !== 'loop' && inspect?.(event, member.name, index));
      actors.set(member, failure ? real.rolledBack() : real);
      return isSame;
    }),
  );
}

const hasEnded = (ref: AnyActorRef): boolean => hasBeenStopped(ref) || ref.getSnapshot()?.status !== 'active';

/** One machine of an app under XState. */
class RealMember {
  readonly #member: AppMember;
  readonly #clock = new VirtualTimers();
  readonly #run: MachineRun;
  readonly #actors: AnyActorRef[] = [];
  readonly #history: MemberStep[] = [];
  #nowMs = 0;
  #listener: (event: InspectionEvent) => void = () => {};

  constructor(member: AppMember) {
    this.#member = member;
    const { setTimeout } = this.#clock;
    const clock = Object.assign(this.#clock, {
      setTimeout: (fire: () => void, ms: number) =>
        setTimeout(() => {
          // A timer that ended while its node was down fires late.
          this.#clock.now = this.#nowMs;
          fire();
        }, effectiveDelay(ms)),
    });
    this.#run = new MachineRun(member.machine, undefined, {
      clock,
      wholeApp: member.wholeApp,
      openGuards: member.openGuards,
      inspect: (event) => this.#listener(event),
    });
    this.#run.place = member.place;
  }

  /** Returns the machine as it was before its last step. */
  rolledBack(): RealMember {
    const copy = new RealMember(this.#member);
    for (const step of this.#history.slice(0, -1)) copy.take(step);
    return copy;
  }

  /** Takes a step, and returns whether the result is the expected one. */
  take(step: MemberStep, inspect?: (event: InspectionEvent) => void): boolean {
    const { input, world, result, failure } = step;
    const unheard = new Set<string>();
    let count = 0;
    this.#history.push(step);
    this.#listener = (event) => {
      if (++count > MAX_INSPECTIONS && failure) throw new Error('endless loop');
      const ref = event.actorRef as AnyActorRef;
      if (event.type === '@xstate.actor') this.#actors.push(ref);
      if (event.type === '@xstate.event' && this.#actors.includes(ref) && hasEnded(ref)) unheard.add(event.event.type);
      inspect?.(event);
    };
    const outcome = this.#attempt(input);
    const root: AnyMachineSnapshot | undefined = this.#actors[0]?.getSnapshot();
    if (outcome === 'impossible') return false;
    if (failure?.kind === 'loop')
      return count > MAX_INSPECTIONS || /Infinite loop|call stack/.test(String(root?.error));
    const hasFailed = outcome === 'threw' || root?.status === 'error';
    if (!world || hasFailed) return !world && hasFailed;
    // Session ids come from a global counter.
    const textOf = ({ value, status, context }: Partial<AnyMachineSnapshot> = {}) =>
      valueText([value, status, world.twin ? null : withActorPaths(context)]).replaceAll(/\bx:\d+/g, 'x');
    return (
      textOf(root) === textOf(snapshotOf(world.open)) &&
      activeActorsOf(world).every(({ path, snapshot }) =>
        this.#active(path).some((ref) => textOf(ref.getSnapshot()) === textOf(snapshot)),
      ) &&
      !result?.sent.some(({ event, isStopped }) => isStopped && !unheard.has(event.type))
    );
  }

  #attempt(input: MemberInput): 'taken' | 'threw' | 'impossible' {
    const action = this.#member.prepare(input);
    const { warn } = console;
    // XState warns of each event for a stopped actor, which the report already says.
    console.warn = () => {};
    try {
      if (!input.isLate && this.#clock.fireNext(input.atMs - 1)) return 'impossible';
      this.#nowMs = input.atMs;
      this.#run.setEnvironment(input.atMs, drawnFor(this.#run.drawn, input));
      this.#run.setGuards(input.guards ?? {});
      let isPossible = true;
      if (action.kind === 'start') this.#run.start(action.input);
      else
        this.#run.step(() => {
          isPossible = this.#apply(action);
        });
      return isPossible ? 'taken' : 'impossible';
    } catch {
      return 'threw';
    } finally {
      console.warn = warn;
    }
  }

  #apply(action: PureStepInput): boolean {
    if (action.kind === 'fire' || action.kind === 'wait') return this.#clock.fireNext(this.#clock.now);
    const ref = this.#active(action.path ?? '')[action.nth ?? 0];
    const step = action.kind === 'send' ? { send: action.event } : { ...action, [action.kind]: action.path };
    if (ref) takeActorStep(step as ActorStep, () => ref);
    return ref !== undefined;
  }

  #active(path: string): readonly AnyActorRef[] {
    return this.#actors.filter((ref) => pathOf(ref) === path && isProcessingEvents(ref));
  }
}
