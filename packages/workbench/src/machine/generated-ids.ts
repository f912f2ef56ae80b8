// A machine may take ids from outside itself, such as a counter of its module. Each repetition of a step then gives
// other ids, although later steps of the run name the first ones.
import type { PlayedStep } from '@synod/inspector/internal';
import { isPlain } from '@synod/protocol/internal/values';
import { unlessThrown } from '@synod/statechart/internal';
import type { AppTransition } from '@synod/testgen/internal';

/** Lists the texts in the contexts and in the paths of the actors, in a fixed order. */
function textsOf({ state }: AppTransition): readonly string[] {
  const actors = [...state.worlds.values()].flatMap(({ open }) => [...open.actors.values()]);
  const values = new Set<unknown>(actors.flatMap(({ path, snapshot }) => [...path.split('/'), snapshot.context]));
  for (const value of values) {
    const isCollection = value instanceof Map || value instanceof Set || Array.isArray(value);
    const parts = isCollection ? [...value] : isPlain(value) ? Object.entries(value) : [];
    for (const part of parts) values.add(part);
  }
  return [...values].filter((value) => typeof value === 'string');
}

const JSON_TEXT = /"((?:[^"\\]|\\.)*)"/g;
const escaped = (id: string): string => JSON.stringify(id).slice(1, -1);

/** Replaces each text of a step that is an id, or has one as a part of a path. */
function replaceIds(step: PlayedStep, replace: (id: string) => string | undefined): PlayedStep {
  const inText = (text: string) => replace(text) ?? text.replace(/[^/]+/g, (part) => replace(part) ?? part);
  const inJson = (json: string) => json.replace(JSON_TEXT, (_, text) => `"${inText(text)}"`);
  return { ...step, choice: inJson(step.choice), ...(typeof step.value === 'string' && { value: inJson(step.value) }) };
}

/** A point in the tree of the runs that this process has played. From the first generated id on, it keeps its step. */
export class RunPoint<T extends { readonly taken: AppTransition }> {
  readonly #next = new Map<string, RunPoint<T>>();
  readonly #depth: number;
  /** The generated ids so far, as JSON escapes them, by the step and the position at which each appeared. */
  readonly #ids: ReadonlyMap<string, string>;
  #kept: T | undefined;

  constructor(depth = 0, ids: ReadonlyMap<string, string> = new Map()) {
    this.#depth = depth;
    this.#ids = ids;
  }

  /** Takes the step that `key` names. The first time, takes it twice: a text that only one result has is generated. */
  after(key: unknown, take: () => T): readonly [RunPoint<T>, T] {
    const known = this.#next.get(JSON.stringify([key]));
    if (known) return [known, known.#kept ?? take()];
    const result = take();
    const again = result.taken.isFatal ? undefined : unlessThrown(take);
    const others = new Set(again && textsOf(again.taken));
    const added = again ? textsOf(result.taken).filter((text) => !others.has(text)) : [];
    const places = added.map((id, at) => [`${this.#depth}.${at}`, escaped(id)] as const);
    const next = new RunPoint<T>(this.#depth + 1, added.length > 0 ? new Map([...this.#ids, ...places]) : this.#ids);
    if (next.#ids.size > 0) next.#kept = result;
    this.#next.set(JSON.stringify([key]), next);
    return [next, result];
  }

  /** Gives a step the ids that this process has generated in place of those that it names. */
  withOwnIds(step: PlayedStep): PlayedStep {
    const places = new Map(step.ids);
    return places.size > 0 ? replaceIds(step, (id) => this.#ids.get(places.get(id) ?? '')) : step;
  }

  /** Returns the generated ids that a step names, each with its place. */
  idsIn(step: PlayedStep): NonNullable<PlayedStep['ids']> {
    const named = new Set<string>();
    replaceIds(step, (id) => void named.add(id));
    return [...this.#ids].flatMap(([place, id]) => (named.has(id) ? [[id, place] as const] : []));
  }
}
