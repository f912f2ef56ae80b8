import type { Callable } from '../code/source.ts';
import type { ChartPart } from '../load/chart-source.ts';

export type AssumptionKind = 'values' | 'code' | 'events' | 'outer' | 'bounds';

/** A part of a chart, or a function or actor logic that a chart uses. */
export type AssumedPlace = ChartPart | Callable | { readonly logic: unknown };

/** Collects what a verdict rests on. */
export class Assumptions {
  readonly #all = new Map<string, { kind: AssumptionKind; names: Map<string, AssumedPlace | undefined> }>();

  /** Records a sentence. With `name`, `text` is the title of a list, and has no full stop. */
  add(kind: AssumptionKind, text: string, name?: string, place?: AssumedPlace): void {
    const entry = this.#all.get(text) ?? { kind, names: new Map() };
    this.#all.set(text, entry);
    if (name !== undefined) entry.names.set(name, place);
  }

  *[Symbol.iterator](): Generator<string> {
    for (const [text, { names }] of this.#all)
      yield names.size > 0 ? `${text}: ${[...names.keys()].join(', ')}.` : text;
  }
}
