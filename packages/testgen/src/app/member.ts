import { type Address, actorOf, nodeOf } from '@synod/protocol';
import { isPlainObject } from '@synod/protocol/internal';
import {
  createPureMachine,
  inputFromTrace,
  type PureActorState,
  type PureMachine,
  type PureStepInput,
  type PureStepResult,
  seedFrom,
  type WholeAppOptions,
  withSender,
} from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { withErrorClasses } from '../code/error-classes.ts';
import { constantsComparedBy, membersUsedBy } from '../code/used.ts';
import { mutationsAsAssigns } from '../in-place/as-assign.ts';
import type { PayloadSource } from '../payloads/create.ts';
import type { GuardResults } from '../steps/test-case.ts';
import { deepCopy } from '../values/deep-copy.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { DeterminismCheck } from '../world/determinism.ts';
import { guardResultsOf, withGuardResults, withGuardStubs } from '../world/guard-stubs.ts';
import { StateKeys } from '../world/key.ts';
import { type LazySubjectState, LazySubjectStep } from '../world/world.ts';
import { actionTitle, sendingOf } from './actions.ts';
import type { DeployedMachine } from './options.ts';
import type { OutsideEvents } from './outside.ts';
import { canReachActor } from './reach.ts';

/** What happens to one machine in a step of the app. */
export interface MemberInput {
  readonly action: PureStepInput | { readonly kind: 'start'; readonly input: unknown };
  readonly atMs: number;
  readonly guards?: GuardResults | undefined;
  readonly sender?: string | undefined;
  readonly draw?: number | undefined;
  /** Whether a timer of the machine has ended while its node was down, and has not fired yet. */
  readonly isLate?: boolean;
}

/** Returns the count that seeds a step's random numbers. The sequences of different `draw`s never overlap. */
export const drawnFor = (drawn: number, { draw = 0 }: MemberInput): number => drawn + draw * 1_000_003;

/** Returns the active actors, including those that their parent no longer lists because another has taken their id. */
export const activeActorsOf = memoizeWeak(({ open, status }: LazySubjectState): readonly PureActorState[] =>
  [...open.actors.values()].filter(
    ({ started, snapshot }) => status === 'active' && started && snapshot.status === 'active',
  ),
);

/** One root machine of an app, with its children, as a pure function. */
export class AppMember {
  /** The address, `entity/id`, or empty for an app that is not deployed. */
  readonly name: string;
  /** What crashes with this machine. Each entity may have its own owner. */
  readonly node: string;
  readonly isEntity: boolean;
  readonly isDurable: boolean;
  readonly machine: AnyStateMachine;
  readonly payloads: PayloadSource;
  readonly outside: OutsideEvents;
  readonly wholeApp: WholeAppOptions;
  /** The custom actions that can send events but were not run. */
  readonly skippedSenders = new Set<string>();
  hasGuardStubs = false;
  readonly #pure: PureMachine;
  readonly #keys: StateKeys;
  readonly #repeats: DeterminismCheck;

  constructor(machine: AnyStateMachine, payloads: PayloadSource, outside: OutsideEvents, place?: DeployedMachine) {
    const actor = place && 'address' in place ? place : undefined;
    const entity = place && 'entity' in place ? place : undefined;
    this.name = entity ? `${entity.entity}/${entity.id}` : (actor?.address ?? '');
    this.node = actor ? nodeOf(this.name as Address) : this.name;
    this.isEntity = entity !== undefined;
    this.isDurable = this.isEntity || actor?.persist === true;
    this.machine = machine;
    this.payloads = payloads;
    this.outside = outside;
    this.wholeApp = {
      id: actor ? actorOf(this.name as Address) : this.name || machine.id,
      keepsRemoved: membersUsedBy(machine).has('getSnapshot'),
      runsAction: (action, args = []) => {
        if (sendingOf(action) === 'only') return true;
        if (sendingOf(action) === 'mixed' || canReachActor(action, args))
          this.skippedSenders.add(actionTitle(action.name));
        return false;
      },
    };
    const prepare = (each: AnyStateMachine) => {
      this.hasGuardStubs ||= withGuardStubs(each) !== each;
      return withGuardStubs(mutationsAsAssigns(each));
    };
    this.#pure = createPureMachine(machine, { wholeApp: this.wholeApp, prepare });
    this.#keys = new StateKeys({ constants: constantsComparedBy(machine), reachesReplaced: true });
    this.#repeats = new DeterminismCheck(machine, this.#keys);
  }

  /** @throws SynodError as `TestSubject.step`. */
  take(before: LazySubjectState | undefined, input: MemberInput): { world: LazySubjectState; result: PureStepResult } {
    return withGuardResults(input.guards, () => {
      before?.record();
      const result = this.#compute(before, input);
      const taken = new LazySubjectStep(result, before, this.#keys);
      const other = before?.twin ?? before;
      this.#repeats.check(taken, before, () => new LazySubjectStep(this.#compute(other, input), other, this.#keys));
      return { world: taken.world, result };
    });
  }

  /** Returns the possible results of the guards that the app provides later. */
  guardResults(before: LazySubjectState | undefined, input: MemberInput): readonly (GuardResults | undefined)[] {
    return before && !this.hasGuardStubs ? [undefined] : guardResultsOf(() => this.#compute(before, input));
  }

  /** Whether a step draws random numbers. A step that throws may have drawn some. */
  draws(before: LazySubjectState, input: MemberInput): boolean {
    try {
      return withGuardResults(input.guards, () => this.#compute(before, input)).world.drawn > before.open.drawn;
    } catch {
      return true;
    }
  }

  /** Copies an action for the machine, with the fields that the runtime adds. */
  prepare({ action, sender, atMs }: MemberInput): MemberInput['action'] {
    const copy = withErrorClasses(this.machine, deepCopy(action));
    if (this.name === '' || this.isEntity) return copy;
    if (copy.kind === 'send') return { ...copy, event: withSender(copy.event, sender as Address, atMs) };
    if (copy.kind !== 'start' || !isPlainObject(copy.input ?? {})) return copy;
    if (copy.input === undefined && !/\bself\b|\bseed\b/.test(String(this.machine.config.context))) return copy;
    const given = Object(copy.input);
    const hidden = Object.entries({ self: this.name, seed: seedFrom(this.name) }).filter(
      ([field]) => !(field in given),
    );
    return { ...copy, input: inputFromTrace({ ...given, 'synod.hidden': Object.fromEntries(hidden) }) };
  }

  #compute(before: LazySubjectState | undefined, input: MemberInput): PureStepResult {
    const action = this.prepare(input);
    if (action.kind === 'start') return this.#pure.start(action.input, input.atMs);
    const { open } = before as LazySubjectState;
    return this.#pure.step({ ...open, now: input.atMs, drawn: drawnFor(open.drawn, input) }, action);
  }
}
