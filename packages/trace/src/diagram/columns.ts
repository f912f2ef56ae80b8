import { type Address, actorOf, nodeOf } from '@synod/protocol';
import { truncateText } from '@synod/protocol/internal/trace';

/** The positions and names of a diagram's columns. */
export interface DiagramColumns {
  readonly names: readonly string[];
  /** The horizontal position of each lifeline. */
  readonly at: readonly number[];
  /** The position of the text beside the columns; undefined if the text is inside them. */
  readonly textAt: number | undefined;
  /** The width of a column. */
  readonly cell: number;
  /** Lines that explain abbreviated names. */
  readonly legend: readonly string[];
  /** The number of an actor's column. */
  indexOf(actor: string): number | undefined;
  /** The name of an actor's column, or the actor's own name if it is in the overflow column. */
  nameOf(actor: string): string;
}

/** The minimum width of a column that contains text. */
const MIN_TEXT_WIDTH = 16;
const WIDEST = 30;
const NARROWEST = 3;

export interface ColumnOptions {
  readonly width: number;
  /** The width of the time labels on the left. */
  readonly margin: number;
  readonly by: 'actor' | 'node';
}

/**
 * Assigns actors to columns. Text goes inside the columns if they are wide enough, and otherwise beside them.
 * If even narrow columns do not fit, the remaining actors share the last one.
 */
export function columnsOf(actors: readonly string[], { width, margin, by }: ColumnOptions): DiagramColumns {
  const keyOf = (actor: string) => (by === 'node' ? nodeOf(actor as `${string}@${string}`) : actor);
  const keys = [...new Set(actors.map(keyOf))];
  const room = width - margin;
  const isRoomy = Math.floor(room / Math.max(1, keys.length)) >= MIN_TEXT_WIDTH;
  const forText = isRoomy ? 0 : Math.max(16, Math.floor(room * 0.4));
  const most = Math.max(1, Math.floor((room - forText) / NARROWEST));
  const own = keys.length <= most ? keys : keys.slice(0, most - 1);
  const rest = keys.slice(own.length);
  const count = own.length + (rest.length > 0 ? 1 : 0);
  const cell = Math.min(isRoomy ? WIDEST : 6, Math.max(NARROWEST, Math.floor((room - forText) / Math.max(1, count))));
  const { names, legend } = namesFor(own, cell - 1, by);
  const indexOf = (actor: string): number | undefined => {
    const key = keyOf(actor);
    const index = own.indexOf(key);
    return index >= 0 ? index : rest.includes(key) ? own.length : undefined;
  };
  return {
    names: rest.length > 0 ? [...names, truncateText(`+${rest.length}`, cell)] : names,
    at: Array.from({ length: count }, (_, index) => margin + index * cell),
    textAt: isRoomy ? undefined : margin + count * cell + 1,
    cell,
    legend,
    indexOf,
    nameOf: (actor) => names[indexOf(actor) ?? names.length] ?? actor,
  };
}

/** Picks the longest unique names that fit, or else letters with a legend. */
function namesFor(
  keys: readonly string[],
  room: number,
  by: ColumnOptions['by'],
): { readonly names: readonly string[]; readonly legend: readonly string[] } {
  const addresses = keys as readonly Address[];
  const choices = by === 'actor' ? [keys, addresses.map(nodeOf), addresses.map(actorOf)] : [keys];
  for (const names of choices) {
    const fits = names.every((name) => name.length <= room) && new Set(names).size === names.length;
    if (fits) return { names, legend: [] };
  }
  const names = keys.map((_, index) => letters(index));
  return { names, legend: [names.map((name, index) => `${name} ${keys[index]}`).join('  ')] };
}

/** A, B, … Z, AA, … */
const letters = (index: number): string =>
  (index >= 26 ? letters(Math.floor(index / 26) - 1) : '') + String.fromCharCode(65 + (index % 26));
