import type { NodeView } from '@synod/protocol';

/** The number of bits for tracking properties. With more properties, several share a bit. */
const PROPERTY_BITS = 30;

/** A bit for the property with this number. */
export const propertyBit = (property: number): number => 1 << (property % PROPERTY_BITS);

/** For each part of one actor's view, a bit mask of the properties that have read it. */
class Reads {
  up = 0;
  value = 0;
  /** The properties that have enumerated the context's fields. */
  all = 0;
  readonly #fields: string[] = [];
  readonly #bits: number[] = [];

  field(name: string, bit: number): void {
    const at = this.#fields.indexOf(name);
    if (at >= 0) this.#bits[at] = (this.#bits[at] as number) | bit;
    else {
      this.#fields.push(name);
      this.#bits.push(bit);
    }
  }

  /** Returns the bits of the properties whose results may have changed. */
  changed(before: NodeView, after: NodeView): number {
    let bits = before.up === after.up ? 0 : this.up;
    if (before.value !== after.value && !sameValue(before.value, after.value)) bits |= this.value;
    if (before.context === after.context) return bits;
    const old = before.context as Fields;
    const now = after.context as Fields;
    bits |= this.all;
    for (let at = 0; at < this.#fields.length; at++) {
      const field = this.#fields[at] as string;
      if (!Object.is(old[field], now[field])) bits |= this.#bits[at] as number;
    }
    return bits;
  }
}

type Fields = Readonly<Record<string, unknown>>;

/** Compares state values deeply, because XState recreates a nested value in each step. */
function sameValue(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
  const left = a as Fields;
  const right = b as Fields;
  for (const key in left) if (!sameValue(left[key], right[key])) return false;
  for (const key in right) if (!(key in left)) return false;
  return true;
}

/**
 * Tracks which fields each property reads, so that it is evaluated again only when one of them changes. Most steps
 * change none: a heartbeat draws a new timeout, for example, which no invariant reads.
 */
export class TrackedViews {
  readonly #views: NodeView[];
  readonly #tracked: (NodeView | undefined)[];
  readonly #trackers: readonly ReadTracker[];
  readonly #asking: Asking = { bit: 0 };

  constructor(views: readonly NodeView[]) {
    this.#views = [...views];
    this.#tracked = views.map(() => undefined);
    this.#trackers = views.map(() => new ReadTracker(this.#asking));
  }

  /** The current views, without tracking. */
  get plain(): readonly NodeView[] {
    return this.#views;
  }

  at(actor: number): NodeView {
    return this.#views[actor] as NodeView;
  }

  /** Replaces a view. Returns the bits of the properties whose results may have changed. */
  update(actor: number, view: NodeView): number {
    const before = this.#views[actor] as NodeView;
    this.#views[actor] = view;
    this.#tracked[actor] = undefined;
    return (this.#trackers[actor] as ReadTracker).reads.changed(before, view);
  }

  /** Evaluates a predicate, and records its reads under `bit`. */
  ask<T>(bit: number, predicate: (views: readonly NodeView[]) => T): T {
    for (let actor = 0; actor < this.#tracked.length; actor++) {
      this.#tracked[actor] ??= (this.#trackers[actor] as ReadTracker).over(this.#views[actor] as NodeView);
    }
    this.#asking.bit = bit;
    try {
      return predicate(this.#tracked as NodeView[]);
    } finally {
      this.#asking.bit = 0;
    }
  }
}

/** The bit of the property that is being evaluated, or 0. */
interface Asking {
  bit: number;
}

/** Records the reads of one actor's views. They share one pair of handlers, so a new view costs only two proxies. */
class ReadTracker {
  readonly reads = new Reads();
  readonly #ofView: ProxyHandler<NodeView>;
  readonly #ofContext: ProxyHandler<object>;

  constructor(asking: Asking) {
    const { reads } = this;
    this.#ofView = {
      get(view, name) {
        if (name === 'up') reads.up |= asking.bit;
        else if (name === 'value') reads.value |= asking.bit;
        return view[name as keyof NodeView];
      },
    };
    this.#ofContext = {
      get(context, name) {
        if (typeof name === 'string') reads.field(name, asking.bit);
        return (context as Fields)[name as string];
      },
      has(context, name) {
        if (typeof name === 'string') reads.field(name, asking.bit);
        return name in context;
      },
      ownKeys(context) {
        reads.all |= asking.bit;
        return Reflect.ownKeys(context);
      },
    };
  }

  /** Wraps a view in proxies that record reads. */
  over(view: NodeView): NodeView {
    const context = new Proxy(view.context as object, this.#ofContext);
    return new Proxy({ ...view, context }, this.#ofView);
  }
}
