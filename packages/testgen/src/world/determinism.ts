import type { SynodError } from '@synod/protocol';
import { isObject } from '@synod/protocol/internal/values';
import {
  type ActorTreeState,
  chartError,
  machineLabel,
  type PartNames,
  unlessThrown,
} from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import type { ActorView, SubjectStep } from '../steps/subject.ts';
import { functionsByUse } from '../summary/outer-state.ts';
import { summaryOf } from '../summary/summary.ts';
import { valueText } from '../values/cycles.ts';
import type { StateKeys } from './key.ts';
import type { OpaqueObjects } from './opaque-objects.ts';
import { PrivateFieldWatch } from './private-fields.ts';
import { maskNondeterminism } from './twin.ts';
import type { LazySubjectState, LazySubjectStep } from './world.ts';

/** Describes a step for error messages, by its last transitions or as the start. */
const placeOf = ({ transitions }: SubjectStep, names: PartNames): string => {
  const refs = [...new Set(transitions.map(({ transition }) => names.transition(transition)))];
  return refs.length === 0 ? 'at the start' : `on ${refs.slice(-4).join(', ')}`;
};

/**
 * Returns set keys for a step's transitions.
 * The root's transitions have stable identity; those of children may not, so they use strings.
 */
const marksOf = ({ transitions }: SubjectStep, before: unknown): readonly unknown[] =>
  before === undefined
    ? ['start']
    : transitions.map((taken) => (taken.actor === '' ? taken : `${taken.actor} ${taken.transition}`));

/** A set of transitions of which at least one is nondeterministic. A step that takes them all is rejected. */
interface Refusal {
  readonly marks: Set<unknown>;
  readonly error: SynodError;
}

/**
 * Detects nondeterminism by running a step twice whenever it takes a transition for the first time. Rejecting the
 * start, or a step that changes the state value, would leave too much untested. So if its two results differ only in
 * individual values, both are kept as "twins". Each later step runs from both twins, which reveals what depends on
 * those values.
 */
export class DeterminismCheck {
  readonly privateFields = new PrivateFieldWatch();
  /** Whether a step with two results is taken with the first, instead of being rejected. */
  isLenient = false;
  /** Whether twins have differed in more than opaque objects. */
  hasVaryingValues = false;
  readonly #opaque: OpaqueObjects | undefined;
  readonly #machine: AnyStateMachine;
  readonly #keys: StateKeys;
  readonly #hasWritingGuard: boolean;
  readonly #tried = new Set<unknown>();
  readonly #refusals: Refusal[] = [];
  /** The transitions whose two runs gave different values, and so produced twin states. */
  readonly #twinning = new Set<unknown>();

  constructor(machine: AnyStateMachine, keys: StateKeys, isPure: boolean, opaque?: OpaqueObjects) {
    this.#opaque = opaque;
    this.#machine = machine;
    this.#keys = keys;
    this.#hasWritingGuard = !isPure && functionsByUse(machine).guards.some((fn) => summaryOf(fn).changes.size > 0);
  }

  get hasTwins(): boolean {
    return this.#twinning.size > 0;
  }

  /**
   * @throws SynodError `NOT_DETERMINISTIC` if a step has two results, and for each later step with its transitions;
   * `CONTEXT_MUTATED`.
   */
  check(taken: LazySubjectStep, before: LazySubjectState | undefined, again: () => LazySubjectStep): void {
    // A guard also runs in steps that take no new transition.
    if (before && this.#hasWritingGuard) assertKept(this.#machine, before.open, this.#keys, taken);
    const isPlain = before && !before.twin && !this.hasTwins && this.#refusals.length === 0;
    if (isPlain && taken.transitions.every((each) => this.#tried.has(each))) return;
    const marks = marksOf(taken, before);
    for (const refusal of this.#refusals)
      if ([...refusal.marks].every((mark) => marks.includes(mark))) throw refusal.error;
    const fresh = marks.filter((mark) => !this.#tried.has(mark));
    const isTwin = before?.twin !== undefined || marks.some((mark) => this.#twinning.has(mark));
    if (fresh.length === 0 && !isTwin) return;
    for (const mark of fresh) this.#tried.add(mark);
    if (before && fresh.length > 0) assertKept(this.#machine, before.open, this.#keys, taken);
    if (fresh.length > 0)
      this.privateFields.look([...taken.world.open.actors.values()].map(({ snapshot }) => snapshot.context));
    // The step may name an id that the twin lacks.
    const other = this.isLenient ? unlessThrown(again) : again();
    if (!other) return;
    if (isTwin || !isSame(taken, other, this.#keys)) {
      if (this.isLenient || !this.#opaque?.mask(taken, other)) {
        const mayDiffer = isTwin || !before || statesOf(before) !== statesOf(taken.world);
        if (!mayDiffer || !maskNondeterminism(taken, other, this.#keys.values)) {
          if (this.isLenient) return;
          this.#refuse(taken, other, fresh);
        }
        this.hasVaryingValues = true;
      }
      taken.world.setTwin(other.world);
      // This step may itself be nondeterministic, so run it twice in future, even from a state without a twin.
      for (const mark of fresh) this.#twinning.add(mark);
    }
    this.#clear(fresh);
  }

  #refuse(taken: SubjectStep, other: SubjectStep, fresh: readonly unknown[]): never {
    const error = notDeterministic(this.#machine, taken, other);
    for (const mark of fresh) this.#tried.delete(mark);
    if (fresh.length > 0) this.#refusals.push({ marks: new Set(fresh), error });
    throw error;
  }

  /** Removes transitions that passed the check from the rejected sets. */
  #clear(marks: readonly unknown[]): void {
    for (const refusal of this.#refusals)
      for (const mark of marks) if (refusal.marks.size > 1) refusal.marks.delete(mark);
  }
}

const statesOf = ({ open }: LazySubjectState): string =>
  valueText([...open.actors.values()].map(({ snapshot }) => snapshot.value));

/** Compares by value, because two runs of a step create separate instances, which may each equal only themselves. */
const isSame = (a: LazySubjectStep, b: LazySubjectStep, { byValue }: StateKeys): boolean =>
  byValue.of(a.world.open) === byValue.of(b.world.open) && valueText(a.seen) === valueText(b.seen);

function notDeterministic(machine: AnyStateMachine, once: SubjectStep, again: SubjectStep): SynodError {
  return chartError('NOT_DETERMINISTIC', (names) => {
    const part = differenceOf(once, again, names);
    return `${names.state(machine.id)} is not deterministic: the same step gives two results ${placeOf(once, names)}${part && `, in ${part}`}. It depends on something outside the machine, such as a counter of its module; keep that in the context, or pass it in the event or the input.`;
  });
}

function differenceOf(once: SubjectStep, again: SubjectStep, { event }: PartNames): string {
  for (const actor of once.world.actors) {
    const other = again.world.actors.find(({ path }) => path === actor.path);
    const field = other && fieldOf(actor, other);
    if (field !== undefined)
      return actor.path === '' ? `"${field}" of its context` : `"${field}" of the context of "${actor.path}"`;
  }
  const timer = once.world.timers.find(({ dueMs }, at) => dueMs !== again.world.timers[at]?.dueMs);
  if (timer) return `the delay of "${event(timer.id)}"`;
  const names = ['state', 'output', 'actions', 'emitted', 'told', 'actors'] as const;
  const name = names.find((each) => valueText(once.seen[each]) !== valueText(again.seen[each]));
  return name === undefined ? '' : `the ${name}`;
}

function fieldOf({ context: a }: ActorView, { context: b }: ActorView): string | undefined {
  if (!isObject(a) || !isObject(b)) return undefined;
  return [...Object.keys(a), ...Object.keys(b)].find((each) => valueText(a[each]) !== valueText(b[each]));
}

/** @throws SynodError `CONTEXT_MUTATED` if a step mutated a context, which corrupts all states that share it. */
function assertKept(machine: AnyStateMachine, before: ActorTreeState, keys: StateKeys, taken: SubjectStep): void {
  for (const { path, kind, snapshot } of before.actors.values()) {
    const { context } = snapshot;
    if (kind !== 'machine' || context === undefined || keys.values.isKept(context)) continue;
    const fields = Object.entries(context).filter(([, value]) => !keys.values.isKept(value));
    const name = fields[0] ? `"${fields[0][0]}" of the context` : 'the context';
    throw chartError(
      'CONTEXT_MUTATED',
      (names) =>
        `${machineLabel({ machine: machine.id, path }, names)} mutates ${name} ${taken.transitions.length > 0 ? placeOf(taken, names) : 'in a guard'}; return a new value from assign() instead, so that earlier states do not change.`,
    );
  }
}
