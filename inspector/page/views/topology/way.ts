import { stateWords } from '../../../src/pure/chart/active.ts';
import { isFields, textsOf } from '../../../src/pure/lists.ts';
import type { World } from '../../../src/pure/world/world.ts';

// What one actor after the other holds, such as a token, as far as their protocols declare it.

/** Records looked at, at most. */
const MAX_SCANNED = 5_000;
/** Holders shown, at most. */
const MOST = 8;
const MAX_NAME = 24;

/** What of a story is needed here. */
interface Steps {
  readonly first: number;
  at(index: number): number;
  kind(index: number): string;
  actor(index: number): string;
  /** The other party of a message. */
  other(index: number): string;
  /** The type of a message. */
  label(index: number): string;
  /** The state of the actor after the record, in words. */
  state(index: number): string;
}

export interface Way {
  /** What it is: `token`. */
  readonly name: string;
  /** The addresses of those who had it, the last one last. */
  readonly holders: readonly string[];
  /** Who holds it now: nobody while it is on its way. */
  readonly now: readonly string[];
}

interface Holds {
  readonly name: string;
  readonly states: readonly string[];
  /** The type of the message that takes it along. */
  readonly message: string | undefined;
}

/** Who held it lately, and who does after the records before `until`. Undefined if no protocol declares anything. */
export function wayOf(world: World, steps: Steps, until: number): Way | undefined {
  const actors = Object.values(world).flatMap(({ up, actors: all }) =>
    Object.values(all).flatMap((actor) => {
      const holds = holdsOf(actor.chart.view);
      return holds ? [{ address: actor.address, holds, up, words: stateWords(actor.state) }] : [];
    }),
  );
  const holds = actors[0]?.holds;
  if (!holds) return undefined;
  const same = actors.filter((actor) => actor.holds.name === holds.name);
  const now = same.filter(({ up, words }) => up && isIn(words, holds.states)).map(({ address }) => address);
  const visits = visitsOf(steps, until, holds, new Set(same.map(({ address }) => address)));
  const stations = holds.message === undefined ? visits.map(({ actor }) => actor) : followed(visits, now);
  const holders = stations.filter((actor, at) => actor !== stations[at - 1]).slice(-MOST);
  return { name: holds.name, holders: holders.length > 0 ? holders : now, now };
}

interface Visit {
  readonly actor: string;
  /** Who sent it there, if a message takes it along. */
  readonly from: string;
  readonly at: number;
}

/** Where it was lately, by the time: records of different nodes come in another order now and then. */
function visitsOf(steps: Steps, until: number, { states, message }: Holds, known: ReadonlySet<string>): Visit[] {
  const visits: Visit[] = [];
  const oldest = Math.max(steps.first, until - MAX_SCANNED);
  for (let index = until - 1; index >= oldest && visits.length < 2 * MOST; index--) {
    const kind = steps.kind(index);
    const isVisit =
      message === undefined
        ? kind === 'transition' && isIn(steps.state(index), states)
        : kind === 'deliver' && steps.label(index) === message;
    const actor = steps.actor(index);
    if (isVisit && known.has(actor)) visits.push({ actor, from: steps.other(index), at: steps.at(index) });
  }
  return visits.reverse().sort((a, b) => a.at - b.at);
}

/** Follows the messages back from the last one. Clocks of nodes differ by more than a message takes, so times alone would mislead. */
function followed(visits: readonly Visit[], now: readonly string[]): string[] {
  const left = [...visits];
  const stations: string[] = [];
  let index = left.findLastIndex(({ actor }) => now.includes(actor));
  if (index < 0) index = left.length - 1;
  while (index >= 0) {
    const [{ actor, from }] = left.splice(index, 1) as [Visit];
    if (stations.length === 0) stations.push(actor);
    stations.unshift(from);
    index = left.findLastIndex((visit) => visit.actor === from);
  }
  return stations;
}

function holdsOf(view: unknown): Holds | undefined {
  const holds = isFields(view) ? view.holds : undefined;
  if (!isFields(holds) || typeof holds.name !== 'string') return undefined;
  const message = typeof holds.message === 'string' ? holds.message : undefined;
  return { name: holds.name.slice(0, MAX_NAME), states: textsOf(holds.states), message };
}

/** Whether a state in words, such as `process · critical, member · free`, is one of these or within it. */
const isIn = (words: string, states: readonly string[]): boolean =>
  words.split(', ').some((each) => {
    const path = each.replaceAll(' · ', '.');
    return states.some((state) => path === state || path.startsWith(`${state}.`));
  });

/** In a line: `token: n1 → n2 → n3`; with `…` at the end while it is on its way. `nameOf`: how an address is written. */
export function wayWords({ name, holders, now }: Way, nameOf: (address: string) => string): string {
  const last = holders.at(-1);
  const isUnderWay = last !== undefined && !now.includes(last);
  return `${name}: ${[...holders.map(nameOf), ...(isUnderWay ? ['…'] : [])].join(' → ')}`;
}
