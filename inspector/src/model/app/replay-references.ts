import { isObject, SourceCode, sourceOf } from '@synod/protocol/internal/values';
import { entryCode, idsIn, looksGenerated } from './generated-values.ts';
import type { ActorRecord, ReplayedActor } from './replay-steps.ts';
import { decodeFieldName, isTaggedValue } from './values.ts';

/** Stands for the code of an actor's context, which depends on the step. */
const CONTEXT = '<context>';

const logicOf = ({ spawn }: ReplayedActor): string => spawn.identity?.src ?? spawn.protocol;

/** Yields the JSON of each plain object in a recorded value, with the code that reads it. */
function* objectsIn(value: unknown, code: string): Generator<readonly [string, string]> {
  if (Array.isArray(value)) for (const [at, item] of value.entries()) yield* objectsIn(item, `${code}[${at}]`);
  else if (isTaggedValue(value)) {
    if (value.$ === 'map') yield* objectsIn(value.entries, `[...${code}]`);
    if (value.$ === 'list') yield* objectsIn(value.items, `[...${code}]`);
  } else if (isObject(value) && Object.keys(value).length > 0) {
    yield [JSON.stringify(value), code];
    for (const [at, [key, inner]] of Object.entries(value).entries())
      yield* objectsIn(inner, entryCode(code, decodeFieldName(key), at));
  }
}

/** Writes how a copied test refers to actors and ids, which may have other names in each run. */
export class ReplayReferences {
  readonly #tree: readonly ActorRecord[];
  readonly #actors: readonly ReplayedActor[];
  readonly #given: ReadonlySet<unknown>;
  /** The contexts of the machines after the first `#position` records of the tree. */
  readonly #contexts = new Map<ReplayedActor, object>();
  readonly #ids = new WeakMap<object, ReadonlyMap<unknown, string>>();
  readonly #objects = new WeakMap<object, ReadonlyMap<string, string>>();
  /** The names of the fields that were changed in place. A replay may lack their objects. */
  readonly #mutated = new Set<string>();
  #position = 0;

  constructor(tree: readonly ActorRecord[], actors: readonly ReplayedActor[], given: ReadonlySet<unknown>) {
    this.#tree = tree;
    this.#actors = actors;
    this.#given = given;
  }

  /** The name of an actor at the record `index`, as a list of arguments. Empty for the root. */
  name(actor: ReplayedActor, index: number): readonly string[] {
    if (!actor.parent) return [];
    if (this.#hasGeneratedName(actor)) {
      const alike = this.#actors.filter(
        (each) => each.parent && !each.spawn.resumed && logicOf(each) === logicOf(actor),
      );
      return [`${logicOf(actor)}*#${alike.indexOf(actor) + 1}`];
    }
    const namesakes = this.#actors.filter((each) => each.name === actor.name && each.index < index);
    const isPlain = namesakes.at(-1) === actor && !actor.name.includes('#');
    return [isPlain ? actor.name : `${actor.name}#${namesakes.indexOf(actor) + 1}`];
  }

  #hasGeneratedName(actor: ReplayedActor): boolean {
    const { name, spawn } = actor;
    if (spawn.resumed || name === logicOf(actor) || this.#given.has(name)) return false;
    // A short random id may look like a word. Finding a child by its position is right for a fixed id too.
    const mayBeRandom = looksGenerated(name) || /\d.{5}|.{5}\d|[^aeiouy\W_]{5}/i.test(name);
    return mayBeRandom && !JSON.stringify(actor.parent?.spawn.chart ?? '').includes(name);
  }

  actorCode(actor: ReplayedActor, index: number): string {
    return sourceOf(new SourceCode('run.actor', this.name(actor, index)));
  }

  /**
   * Returns the code that reads an id which a machine has generated before the record `index`.
   * Calls come in the order of the records.
   */
  placeOf(id: unknown, index: number): string | undefined {
    if (String(id).length < 5) return undefined;
    this.#advanceTo(index);
    for (const [actor, context] of this.#contexts) {
      const ids = this.#ids.get(context) ?? idsIn(context, CONTEXT);
      this.#ids.set(context, ids);
      const place = ids.get(id)?.replace(CONTEXT, () => `${this.actorCode(actor, index)}.getSnapshot().context`);
      if (place) return place;
    }
    const child = this.#actors.find((each) => each.spawn.identity?.id === id && each.index < index);
    return child && this.#hasGeneratedName(child) ? `${this.actorCode(child, index)}.id` : undefined;
  }

  /** The code that reads the first object in an actor's context that equals `value` before the record `index`. */
  objectOf(value: unknown, actor: ReplayedActor, index: number): string | undefined {
    if (!isObject(value) || isTaggedValue(value) || actor.spawn.serialized) return undefined;
    this.#advanceTo(index);
    const json = JSON.stringify(value);
    for (const [at, [key, field]] of Object.entries(this.#contexts.get(actor) ?? {}).entries()) {
      const name = decodeFieldName(key);
      if (typeof field !== 'object' || field === null || this.#mutated.has(name)) continue;
      const objects =
        this.#objects.get(field) ?? new Map([...objectsIn(field, entryCode(CONTEXT, name, at))].reverse());
      this.#objects.set(field, objects);
      const place = objects.get(json)?.replace(CONTEXT, () => `${this.actorCode(actor, index)}.getSnapshot().context`);
      if (place) return place;
    }
    return undefined;
  }

  #advanceTo(index: number): void {
    for (let next = this.#tree[this.#position]; next && next.index < index; next = this.#tree[++this.#position]) {
      const { record, actor } = next;
      if (!actor.isMachine) continue;
      if (record.type === 'spawn') this.#contexts.set(actor, Object(record.context));
      if (record.type === 'transition') this.#contexts.set(actor, { ...this.#contexts.get(actor), ...record.changed });
      if (record.type === 'transition') for (const name of record.inPlace ?? []) this.#mutated.add(name);
    }
  }
}
