import type { Decision } from '@synod/statechart/internal';
import type { Callable } from '../../code/source.ts';
import type { ChartPart, SourceLine } from '../../load/chart-source.ts';
import { entryOf } from '../../values/memoize.ts';
import type { AppAssumption } from './result.ts';

type Kind = AppAssumption['kind'];

const KINDS: readonly Kind[] = ['events', 'values', 'code', 'outer', 'bounds'];

/** A part of a chart, or a function or actor logic that a chart uses. */
export type AssumedPlace = ChartPart | Decision | Callable | { readonly logic: unknown };

/** Collects what a verdict rests on. */
export class Assumptions {
  readonly #all = new Map<string, { kind: Kind; names: Map<unknown, readonly [string, AssumedPlace | undefined]> }>();

  /** Records a sentence. With `name`, `text` is the title of a list, and has no full stop. */
  add(kind: Kind, text: string, name?: string, place?: AssumedPlace): void {
    const entry = entryOf(this.#all, text, () => ({ kind, names: new Map() }));
    const key = name === '(inline)' ? place : name;
    if (name !== undefined && !entry.names.has(key)) entry.names.set(key, [name, place]);
  }

  list(locate?: (place: AssumedPlace) => SourceLine | undefined): readonly AppAssumption[] {
    return [...this.#all]
      .map(([text, { kind, names }]) => ({
        kind,
        text,
        places: [...names.values()].map(([name, place]) => ({ name, ...(place && locate?.(place)) })),
      }))
      .sort((a, b) => KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind));
  }
}
