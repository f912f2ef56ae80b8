import type { Inboxes } from './inbox.ts';
import type { StateSpace } from './state-space.ts';

/** An inbox, and the messages that one action sends to it. */
interface Arrivals {
  /** The inbox after these messages, for each subset of the old ones that the network may have lost. */
  readonly all: readonly number[];
  /** Those of `all` that no other one contains. */
  readonly fullest: readonly number[];
  /** The arrivals with one more message, by its event. */
  readonly next: Map<number, Arrivals>;
}

/** Adds an action's messages to the inboxes, and loses older messages only where that makes room for them. */
export class LazyLoss {
  /** Whether the current action sends more messages to an inbox than it has room for. */
  isOverfull = false;
  readonly #space: StateSpace;
  readonly #setSlot: (slot: number, inbox: number) => void;
  /** By actor and inbox: the arrivals without a message. */
  readonly #roots: Arrivals[][];
  /** The first `#count` entries describe the current action. */
  readonly #receivers: number[] = [];
  readonly #arrivals: Arrivals[] = [];
  #count = 0;

  constructor(space: StateSpace, setSlot: (slot: number, inbox: number) => void) {
    this.#space = space;
    this.#setSlot = setSlot;
    this.#roots = space.actors.map(() => []);
  }

  /** Begins the next action. */
  clear(): void {
    this.#count = 0;
    this.isOverfull = false;
  }

  /** Records a message. `inbox` is the receiver's inbox before all messages of the action. */
  put(actor: number, inbox: number, event: number): void {
    const inboxes = this.#space.inboxes[actor] as Inboxes;
    let at = 0;
    while (at < this.#count && this.#receivers[at] !== actor) at++;
    if (at === this.#count) {
      const roots = this.#roots[actor] as Arrivals[];
      roots[inbox] ??= arrivalsOf(inboxes, subsetsOf(inboxes, inbox));
      this.#receivers[this.#count++] = actor;
      this.#arrivals[at] = roots[inbox];
    }
    const before = this.#arrivals[at] as Arrivals;
    const after = before.next.get(event) ?? withMessage(inboxes, before, event);
    this.#arrivals[at] = after;
    this.isOverfull ||= after.fullest.length > 1;
  }

  /** Sets the receivers' inboxes to each combination of their possible contents, and calls `visit` for it. */
  each(visit: () => void, at = 0): void {
    if (at === this.#count) return visit();
    for (const inbox of (this.#arrivals[at] as Arrivals).fullest) {
      this.#setSlot(this.#space.firstInbox + (this.#receivers[at] as number), inbox);
      this.each(visit, at + 1);
    }
  }
}

const subsetsOf = (inboxes: Inboxes, inbox: number): number[] =>
  inboxes
    .at(inbox)
    .all.reduce((subsets, event) => subsets.flatMap((each) => [each, inboxes.remove(each, event)]), [inbox]);

function withMessage(inboxes: Inboxes, before: Arrivals, event: number): Arrivals {
  const after = arrivalsOf(inboxes, [...new Set(before.all.map((inbox) => inboxes.put(inbox, event)))]);
  before.next.set(event, after);
  return after;
}

function arrivalsOf(inboxes: Inboxes, all: readonly number[]): Arrivals {
  const contains = (a: number, b: number) => inboxes.at(b).all.every((event) => inboxes.at(a).all.includes(event));
  const fullest = all.filter((inbox) => !all.some((other) => other !== inbox && contains(other, inbox)));
  return { all, fullest, next: new Map() };
}
