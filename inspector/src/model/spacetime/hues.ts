import type { Chart } from '@synod/protocol';
import { activeStatesInText } from '../chart/active.ts';
import { stateHue } from '../chart/state-hues.ts';
import type { TraceStore } from '../store/trace-store.ts';
import type { ColourName } from './pen.ts';
import type { StateHistory } from './state-history.ts';

/** The colours of the first message types: the six theme hues that colour-blind users distinguish best. */
export const MESSAGE_HUES = ['hue-0', 'hue-1', 'hue-2', 'hue-3', 'hue-4', 'hue-7'] as const;
/** The theme hues for further message types. */
export const MORE_MESSAGE_HUES = Array.from({ length: 10 }, (_, at): ColourName => `hue-${8 + at}`);
/** This hash seed gives few colour collisions within each protocol. */
const SEED = 308_852;

const assigned = new WeakMap<TraceStore, Map<string, ColourName>>();

/** A message type's colour. It is the same in every view, and no other type in the trace has it. */
export function messageHue(trace: TraceStore, type: string): ColourName {
  const hues = assigned.get(trace) ?? new Map<string, ColourName>();
  if (!hues.has(type)) {
    assigned.set(trace, hues);
    for (const each of [...trace.messageTypes, type]) if (!hues.has(each)) hues.set(each, freeHue(each, hues));
  }
  return hues.get(type) as ColourName;
}

/** The search starts at a hash of the name, so that a type usually keeps its colour from run to run. */
function freeHue(type: string, taken: ReadonlyMap<string, ColourName>): ColourName {
  if (taken.size >= MESSAGE_HUES.length)
    return MORE_MESSAGE_HUES[taken.size - MESSAGE_HUES.length] ?? generatedHue(taken.size);
  let hash = SEED;
  for (let at = 0; at < type.length; at++) hash = Math.imul(hash ^ type.charCodeAt(at), 16_777_619);
  // Olive resembles green, so it is the last to be used.
  const used = [...taken.values(), taken.size < MESSAGE_HUES.length - 1 && 'hue-1'];
  return [...MESSAGE_HUES.slice((hash >>> 16) % MESSAGE_HUES.length), ...MESSAGE_HUES].find(
    (hue) => !used.includes(hue),
  ) as ColourName;
}

/** A cool colour of medium brightness, which suits both themes. Irrational steps spread successive colours evenly. */
function generatedHue(count: number): ColourName {
  const blue = 0.1 + 0.9 * ((count * 0.754_878) % 1) ** 2;
  const red = Math.min(0.55, 1.4 * blue) * ((count * 0.569_84) % 1) ** 2;
  const green = (0.2 - 0.2126 * red - 0.0722 * blue) / 0.7152;
  const hex = (light: number) =>
    Math.round(255 * light ** (1 / 2.2))
      .toString(16)
      .padStart(2, '0');
  return `#${[red, green, blue].map(hex).join('')}`;
}

/** Caches the colours of states and message types. */
export class HueCache {
  readonly #trace: TraceStore;
  readonly #phases: StateHistory;
  readonly #charts = new Map<number, Chart>();
  readonly #states = new Map<number, Map<number, ColourName>>();

  constructor(trace: TraceStore, phases: StateHistory) {
    this.#trace = trace;
    this.#phases = phases;
  }

  /** The colour of an actor's state. Both are given as string ids. */
  state = (actor: number, state: number): ColourName => {
    let known = this.#states.get(actor);
    if (!known) {
      known = new Map();
      this.#states.set(actor, known);
    }
    const ink = known.get(state);
    if (ink) return ink;
    const chart = this.#chart(actor);
    const found = chart ? stateHue(chart, activeStatesInText(chart, this.#trace.states.text(state))) : 'hue-0';
    if (chart) known.set(state, found);
    return found;
  };

  /** Whether an actor's protocol gives meanings to states, so that a substate may have a colour of its own. */
  hasMeanings(actor: number): boolean {
    const { view } = this.#chart(actor) ?? {};
    return Boolean(view?.meanings ?? view?.health);
  }

  /** The colour of a message type, given as a string id. */
  type = (type: number): ColourName => messageHue(this.#trace, this.#trace.names.text(type));

  #chart(actor: number): Chart | undefined {
    const known = this.#charts.get(actor);
    if (known) return known;
    const address = this.#trace.names.text(actor);
    const chart = this.#living(address) ?? this.#spawned(actor);
    if (chart) this.#charts.set(actor, chart);
    return chart;
  }

  #living(address: string): Chart | undefined {
    const node = address.slice(address.lastIndexOf('@') + 1);
    const actors = this.#trace.systemAt(this.#trace.length)[node]?.actors;
    return actors && Object.hasOwn(actors, address) ? actors[address]?.chart : undefined;
  }

  /** The chart of an actor that no longer exists, from its spawn record. */
  #spawned(actor: number): Chart | undefined {
    const first = this.#phases.of(actor)?.index.find((index) => index >= this.#trace.first);
    const record = first === undefined ? undefined : this.#trace.record(first);
    return record?.type === 'spawn' ? record.chart : undefined;
  }
}

/** The top-level state in a state text. */
export const topStateKey = (words: string): string => words.split(/ · |, /, 1)[0] ?? '';

/** A partial state value from a state text: the top-level state, or the first region and its state. */
export function topStateValue(words: string): Readonly<Record<string, string>> {
  const [outer = '', inner = ''] = words.split(/ · |, /, 2);
  return { [outer]: words.includes(', ') ? inner : '' };
}
