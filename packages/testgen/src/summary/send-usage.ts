import type { AnyNode } from 'acorn';
import type { Exit } from '../interpreter/effects.ts';
import type { Key } from '../interpreter/place.ts';
import type { Value } from '../interpreter/value.ts';
import { entryOf } from '../values/memoize.ts';
import type { Reference } from './reference.ts';
import { Usage } from './usage.ts';

/** When a callback may send one event type. */
export class SendOrder {
  /** The types that it may have sent earlier. */
  readonly after = new Set<string>();
  /** The types of the directly preceding sends in the code. Undefined stands for the start. */
  readonly previous = new Set<string | undefined>();
  /** The expressions that it sends. */
  readonly events = new Set<AnyNode | undefined>();
  /** Whether a listener sends it, which can run at any time. */
  isFree = false;
}

/** The sends that may precede a place in the code. `pending` types may still come from code that runs later. */
interface Flow {
  readonly sent: readonly string[];
  readonly pending: readonly string[];
  readonly last: readonly (string | undefined)[];
  /** Whether the callback has not returned yet. */
  readonly isSync: boolean;
}

const UNREACHED: Flow = { sent: [], pending: [], last: [], isSync: true };
const START: Flow = { ...UNREACHED, last: [undefined] };
const EXITS = ['return', 'throw', 'jump'] as const;
const NO_EXITS: Record<Exit, Flow> = { return: UNREACHED, throw: UNREACHED, jump: UNREACHED };
/** Stands for the last send before the callback returns. Timers and the handlers of promises run after that. */
const RETURNED = 'synod.returned';

const union = <T>(a: readonly T[], b: readonly T[]) => (a === b ? a : [...new Set([...a, ...b])]);
const join = (...flows: readonly Flow[]): Flow =>
  flows.reduce((a, b) => ({
    sent: union(a.sent, b.sent),
    pending: union(a.pending, b.pending),
    last: union(a.last, b.last),
    isSync: a.isSync && b.isSync,
  }));

/** Follows the interpreter along all paths through a callback, and records the order of its sends. */
export class SendUsage extends Usage {
  readonly orders = new Map<string, SendOrder>();
  /** Gets each value that the code stores in a field or an outer variable. */
  onStore?: (value: Value) => void;
  readonly #sends: string[] = [];
  #flow = START;
  #exits = { ...NO_EXITS };
  #isRecovering = false;

  /** Runs one pass of the interpreter over the callback. Later passes know more values, and replace its result. */
  pass(isAsync: boolean, work: () => void): void {
    this.orders.clear();
    this.#flow = { ...START, isSync: !isAsync };
    this.#exits = { ...NO_EXITS };
    work();
    for (const { previous } of this.orders.values())
      if (previous.delete(RETURNED)) for (const type of (isAsync ? START : this.#flow).last) previous.add(type);
  }

  send(type: string, event: AnyNode | undefined): void {
    const { sent, pending, last } = this.position.isDeferred ? START : this.#flow;
    const order = entryOf(this.orders, type, () => new SendOrder());
    order.events.add(event);
    order.isFree ||= this.position.isDeferred;
    for (const each of sent) order.after.add(each);
    for (const each of last) order.previous.add(each);
    for (const each of pending) this.orders.get(each)?.after.add(type);
    this.#sends.push(type);
    if (!this.position.isDeferred) this.#flow = { ...this.#flow, sent: union(sent, [type]), last: [type] };
  }

  /** Evaluates code, and returns its result and the event types that it sends. */
  sendsOf<T>(work: () => T): readonly [T, readonly string[]] {
    const from = this.#sends.length;
    return [work(), this.#sends.slice(from)];
  }

  setFree(types: readonly string[]): void {
    for (const [type, order] of this.orders) order.isFree ||= types.includes(type);
  }

  /** Evaluates code that can run at any time, and any number of times. */
  anyTime<T>(work: () => T): T {
    const before = this.#flow;
    const [result, types] = this.sendsOf(work);
    this.setFree(types);
    this.#flow = before;
    return result;
  }

  /** Evaluates code that runs once, before or after the code that follows it. */
  later<T>(work: () => T): T {
    const before = this.#flow;
    const [result, types] = this.sendsOf(work);
    this.#flow = join(before, { ...UNREACHED, sent: types, pending: types });
    this.risk();
    return result;
  }

  /** Records that the following code runs only after the callback has returned. */
  defer(): void {
    const { last, isSync } = this.#flow;
    this.#flow = { ...this.#flow, last: last.map((each) => (isSync ? RETURNED : (each ?? RETURNED))), isSync: false };
  }

  inFunction<T>(work: () => T): T {
    return this.attempt(() => {
      const result = work();
      this.#flow = join(this.#flow, this.#exits.return);
      this.#exits = { ...NO_EXITS, throw: this.#exits.throw };
      return result;
    });
  }

  override attempt<T>(work: () => T): T {
    const outer = this.#exits;
    this.#exits = { ...NO_EXITS };
    const result = work();
    for (const exit of EXITS) this.#exits[exit] = join(outer[exit], this.#exits[exit]);
    return result;
  }

  override oneOf<T, R>(choices: readonly T[], work: (choice: T) => R): R[] {
    const before = this.#flow;
    let after = choices.length > 0 ? UNREACHED : before;
    const results = choices.map((choice) => {
      this.#flow = before;
      const result = work(choice);
      after = join(after, this.#flow);
      return result;
    });
    this.#flow = after;
    return results;
  }

  override maybe<T>(work: () => T): T {
    const before = this.#flow;
    const result = work();
    this.#flow = join(before, this.#flow, this.#exits.jump);
    return result;
  }

  override leave(exit: Exit): void {
    this.#exits[exit] = join(this.#exits[exit], this.#flow);
    this.#flow = UNREACHED;
  }

  /** A handler of errors is taken not to throw, unless it says so or awaits something. */
  override recover<T>(work: () => T): T {
    const wasRecovering = this.#isRecovering;
    this.#flow = this.#exits.throw;
    this.#exits.throw = UNREACHED;
    this.#isRecovering = true;
    const result = work();
    this.#isRecovering = wasRecovering;
    return result;
  }

  override finalize<T>(work: () => T): T {
    const end = this.#flow;
    const exits = this.#exits;
    this.#exits = { ...NO_EXITS };
    for (const exit of EXITS.filter((each) => exits[each].last.length > 0)) {
      this.#flow = exits[exit];
      work();
      this.leave(exit);
    }
    this.#flow = end;
    return work();
  }

  override risk(): void {
    super.risk();
    if (!this.#isRecovering) this.mayReject();
  }

  mayReject(): void {
    this.#exits.throw = join(this.#exits.throw, this.#flow);
  }

  override write(target: Value, key: Key, value: Value): void {
    super.write(target, key, value);
    this.onStore?.(value);
  }

  override noteChange(target: Reference, value: Value, mayBeLocal?: boolean): void {
    super.noteChange(target, value, mayBeLocal);
    if (!target.parent) this.onStore?.(value);
  }
}
