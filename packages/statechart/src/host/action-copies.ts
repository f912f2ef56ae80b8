import type { AnyStateMachine, EventObject } from 'xstate';
import { describeLateChange, describeRefusedChange, nameOfAction } from '../changed-in-place.ts';
import { SynodError } from '../errors.ts';
import { objectsIn } from './copy-data.ts';
import { DataCopies } from './data-copies.ts';
import type { Fields } from './storable.ts';
import { addItems } from './traits.ts';
import { replaceWithin, type WatchedObject } from './watched-object.ts';

// A custom action runs after its step is stored, so it must not change the context. It gets a copy, which is made at
// its place in the step. In `[mail, assign(…), log]`, `mail` therefore sees the context before the assignment, even if
// that changes a list in place. Once the actions have run, one comparison shows whether they have changed a copy.

/** A custom action, with the copies of its arguments. */
export interface PlacedAction {
  readonly machine: AnyStateMachine;
  readonly type: string;
  readonly exec: unknown;
  readonly context: object;
  readonly event: EventObject;
  readonly params: unknown;
}

const namesOf = (actions: readonly PlacedAction[]): string[] => [
  ...new Set(actions.map(({ machine, exec, type }) => nameOfAction(machine, exec, type))),
];

/** The field of `context` that is a changed copy or holds it, or that differs if the context itself has changed. */
function fieldOf(context: Fields, { object, contents }: WatchedObject): string | undefined {
  if (object !== context) return Object.keys(context).find((key) => objectsIn(context[key]).has(object));
  const before = addItems(new Map<string, unknown>(), contents);
  const differs = (key: string) => before.has(key) !== key in context || !Object.is(before.get(key), context[key]);
  return [...before.keys(), ...Object.keys(context)].find(differs);
}

/** The copies on which the custom actions of one step work. */
export class ActionCopies {
  readonly data = new DataCopies();
  readonly #isOwn: (object: object) => boolean;
  readonly #ran: PlacedAction[] = [];
  readonly #async: PlacedAction[] = [];
  #running = 0;
  #isRefused = false;
  /** The events with the copies of the objects that have entered a context after their action's place. */
  readonly #events = new Map<object, unknown>();
  #originals: Map<object, object> | undefined;

  constructor(isOwn: (object: object) => boolean) {
    this.#isOwn = isOwn;
  }

  /** Call it when XState would run the action. */
  place(action: PlacedAction): PlacedAction {
    const { data } = this;
    return {
      ...action,
      context: data.of(action.context),
      event: data.within(action.event),
      params: data.within(action.params),
    };
  }

  /** Call it just before the action runs. Returns its event. */
  begin(action: PlacedAction): EventObject {
    this.#ran.push(action);
    return replaceWithin(action.event, (part) => (this.#isOwn(part) ? this.data.of(part) : undefined), this.#events);
  }

  /** Returns an event that an action has sent, with the machine's own objects in place of their copies. */
  withOriginals(event: EventObject): EventObject {
    this.#originals ??= this.data.originals();
    return replaceWithin(event, (part) => this.#originals?.get(part));
  }

  /** The error for the step, if the actions so far have changed a copy. */
  refusal(): SynodError | undefined {
    const text = this.#describeChange(this.#ran, describeRefusedChange);
    this.#isRefused = text !== undefined;
    return text === undefined ? undefined : new SynodError('CONTEXT_MUTATED', text);
  }

  /** Reports a change once the last async action has ended. */
  watch<T>(action: PlacedAction, result: Promise<T>, report: (text: string) => void): Promise<T> {
    this.#async.push(action);
    this.#running++;
    return result.finally(() => {
      const text = --this.#running === 0 && !this.#isRefused && this.#describeChange(this.#async, describeLateChange);
      if (text) report(text);
    });
  }

  #describeChange(actions: readonly PlacedAction[], describe: typeof describeLateChange): string | undefined {
    const changed = this.data.firstChanged();
    if (!changed) return undefined;
    let found: { readonly action: PlacedAction; readonly field?: string } = { action: actions[0] as PlacedAction };
    for (const action of new Map(actions.map((each) => [each.context, each])).values()) {
      const field = fieldOf(action.context as Fields, changed);
      if (field === undefined) continue;
      found = { action, field };
      break;
    }
    const { machine } = found.action;
    return describe(namesOf(actions.filter((each) => each.machine === machine)), machine.id, found.field);
  }
}
