import type { AnyStateMachine, EventObject } from 'xstate';
import { describeLateChange, describeRefusedChange, nameOfAction } from '../authoring/changed-in-place.ts';
import { SynodError } from '../base/errors.ts';
import { objectsIn } from '../values/copy-data.ts';
import { DataCopies } from '../values/data-copies.ts';
import type { Fields } from '../values/storable.ts';
import { addItems } from '../values/traits.ts';
import { type Contents, replaceWithin } from '../values/watched-object.ts';

// A custom action runs after its step is stored, so it must not change the context. It gets a copy, which is made at
// its place in the step. In `[mail, assign(…), log]`, `mail` therefore sees the context before the assignment, even if
// that changes a list in place. Once the actions have run, one comparison shows whether they have changed a copy,
// or the context itself, as the closure in `enqueueActions(({ context, enqueue }) => enqueue(() => context.n++))` can.

/** A custom action, with the copies of its arguments. */
export interface PlacedAction {
  readonly machine: AnyStateMachine;
  readonly type: string;
  readonly exec: unknown;
  readonly context: object;
  readonly event: EventObject;
  readonly params: unknown;
}

/** An object that has changed in place, with what it held before. */
export interface ObjectChange {
  readonly object: object;
  readonly contents: Contents;
}

/** The machine's own contexts. */
export interface OwnContexts {
  has(object: object): boolean;
  /** Notes what the present contexts and these earlier ones hold. */
  watch(earlier: Iterable<object>): void;
  /** The first change since then. */
  firstChange(): ObjectChange | undefined;
}

const namesOf = (actions: readonly PlacedAction[]): string[] => [
  ...new Set(actions.map(({ machine, exec, type }) => nameOfAction(machine, exec, type))),
];

/** The field of `context` that is a changed object or holds it, or that differs if the context itself has changed. */
function fieldOf(context: Fields, { object, contents }: ObjectChange): string | undefined {
  if (object !== context) return Object.keys(context).find((key) => objectsIn(context[key]).has(object));
  const before = addItems(new Map<string, unknown>(), contents);
  const differs = (key: string) => before.has(key) !== key in context || !Object.is(before.get(key), context[key]);
  return [...before.keys(), ...Object.keys(context)].find(differs);
}

/** The copies on which the custom actions of one step work. */
export class ActionCopies {
  readonly data = new DataCopies();
  readonly #own: OwnContexts;
  /** The machine's own context, by each of its copies. */
  readonly #contexts = new Map<object, object>();
  readonly #ran: PlacedAction[] = [];
  readonly #async: PlacedAction[] = [];
  #running = 0;
  #isRefused = false;
  /** The events with the copies of the objects that have entered a context after their action's place. */
  readonly #events = new Map<object, unknown>();
  #originals: Map<object, object> | undefined;

  constructor(own: OwnContexts) {
    this.#own = own;
  }

  /** Call it when XState would run the action. */
  place(action: PlacedAction): PlacedAction {
    const { data } = this;
    const context = data.of(action.context);
    this.#contexts.set(context, action.context);
    return { ...action, context, event: data.within(action.event), params: data.within(action.params) };
  }

  /** Call it before the first action that the next `refusal` is to judge. */
  watchContexts(): void {
    this.#own.watch(this.#contexts.values());
  }

  /** Call it just before the action runs. Returns its event. */
  begin(action: PlacedAction): EventObject {
    this.#ran.push(action);
    return replaceWithin(action.event, (part) => (this.#own.has(part) ? this.data.of(part) : undefined), this.#events);
  }

  /** Returns an event that an action has sent, with the machine's own objects in place of their copies. */
  withOriginals(event: EventObject): EventObject {
    this.#originals ??= this.data.originals();
    return replaceWithin(event, (part) => this.#originals?.get(part));
  }

  /** The error for the step, if the actions so far have changed a context or its copy. */
  refusal(): SynodError | undefined {
    const change = this.data.firstChanged() ?? this.#own.firstChange();
    const text = change && this.#describe(change, this.#ran, describeRefusedChange);
    this.#isRefused = text !== undefined;
    return text === undefined ? undefined : new SynodError('CONTEXT_MUTATED', text);
  }

  /** Reports a change once the last async action has ended. */
  watch<T>(action: PlacedAction, result: Promise<T>, report: (text: string) => void): Promise<T> {
    this.#async.push(action);
    this.#running++;
    return result.finally(() => {
      const change = --this.#running === 0 && !this.#isRefused && this.data.firstChanged();
      if (change) report(this.#describe(change, this.#async, describeLateChange));
    });
  }

  #describe(change: ObjectChange, actions: readonly PlacedAction[], describe: typeof describeLateChange): string {
    const text = ({ machine }: PlacedAction, field?: string) =>
      describe(namesOf(actions.filter((each) => each.machine === machine)), machine.id, field);
    for (const [copy, action] of new Map(actions.map((each) => [each.context, each]))) {
      const field = fieldOf(copy as Fields, change) ?? fieldOf(this.#contexts.get(copy) as Fields, change);
      if (field !== undefined) return text(action, field);
    }
    return text(actions[0] as PlacedAction);
  }
}
