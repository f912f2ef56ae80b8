import type { InForce } from './faults.ts';
import type { Line } from './lines.ts';
import { isIn, keysOf, type Phrasebook } from './phrasebook.ts';

/** A time in which what a view names as health is missing. */
export interface Outage {
  /** `No leader`. */
  readonly name: string;
  readonly from: number;
  /** Undefined while it lasts. */
  readonly to: number | undefined;
  /** The record that ends it; while it lasts, the one that began it. */
  readonly index: number;
  /** The record that began it. */
  readonly began: number;
  readonly cause?: Line['cause'];
}

type HealthView = NonNullable<Phrasebook['view']['health']>;

interface Member {
  readonly node: string;
  /** Whether it runs, and whether it is in a state that gives health. */
  isUp: boolean;
  isFit: boolean;
}

interface Group {
  readonly view: HealthView;
  readonly members: Map<string, Member>;
  /** The node that gives it health at present. */
  holder: string | undefined;
  outage: Outage | undefined;
}

const MAX_OUTAGES = 2_000;

/** Follows the health of each group of actors whose view names one. */
export class Health {
  /** In the order of their beginnings. Each change makes a new list. */
  outages: readonly Outage[] = [];
  readonly #groups = new Map<string, Group>();
  readonly #inForce: InForce;

  constructor(inForce: InForce) {
    this.#inForce = inForce;
  }

  /** An actor runs in this state, given in words. */
  runs(address: string, node: string, view: HealthView, state: string): void {
    const name = nameOf(address);
    const group = this.#groups.get(name) ?? { view, members: new Map(), holder: undefined, outage: undefined };
    this.#groups.set(name, group);
    const keys = keysOf(state);
    group.members.set(address, { node, isUp: true, isFit: view.states.some((path) => isIn(keys, path)) });
  }

  /** An actor ends, or without an address all of a node. `isGone`: it is no member any more. */
  ends(node: string, address: string, isGone = false): void {
    for (const { members } of this.#groups.values())
      for (const [key, member] of members) {
        if (member.node !== node || (address !== '' && key !== address)) continue;
        member.isUp = false;
        if (isGone) members.delete(key);
      }
  }

  /** The nodes that give health at present, each with its title. */
  get holders(): readonly { readonly node: string; readonly title: string }[] {
    return [...this.#groups].flatMap(([name, { holder, view }]) =>
      holder === undefined || view.title === undefined ? [] : { node: holder, title: this.#of(view.title, name) },
    );
  }

  /**
   * Judges all groups after a record, and answers the outages that begin or end with it.
   * `isFound`: the record shows what was so before; an outage that it ends was only not known to be none.
   */
  judge(index: number, at: number, cause: Line['cause'], isFound = false): readonly Outage[] {
    const changed: Outage[] = [];
    for (const [name, group] of this.#groups) {
      const open = group.outage;
      group.holder = this.#holderOf(group);
      if ((group.holder === undefined) === (open !== undefined)) continue;
      const outage: Outage = open
        ? { ...open, to: at, index }
        : { name: this.#of(group.view.missing, name), from: at, to: undefined, index, began: index, cause };
      group.outage = open ? undefined : outage;
      if (open && isFound && !open.cause) this.outages = this.outages.filter((each) => each !== open);
      else {
        const all = open ? this.outages.map((each) => (each === open ? outage : each)) : [...this.outages, outage];
        this.outages = all.slice(-MAX_OUTAGES);
        changed.push(outage);
      }
    }
    return changed;
  }

  /** Of several groups, each is named. */
  #of = (words: string, group: string): string => (this.#groups.size > 1 ? `${words} of ${group}` : words);

  #holderOf({ members, view }: Group): string | undefined {
    const { isPaused, parts } = this.#inForce;
    const running = [...members.values()].filter(({ isUp, node }) => isUp && !isPaused(node));
    const reached = (from: string): number => running.filter(({ node }) => !parts(from, node)).length;
    return running.find(({ isFit, node }) => isFit && (!view.majority || reached(node) > members.size / 2))?.node;
  }
}

const nameOf = (address: string): string => address.split(/@(?!.*@)/)[0] ?? '';
