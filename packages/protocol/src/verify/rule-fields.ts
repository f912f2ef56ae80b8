// A property that reads a field which no context has compares `undefined`, and so often holds whatever the nodes do.
import { unlessThrown } from '@synod/statechart/internal';
import type { NodeView, Property } from '../define/property.ts';
import { evaluateWithoutNetwork } from './evaluate.ts';

/** After the first states, each examined one is this much later than the last. */
const SPACING = 1.03;

/** The name of the finding that no context has a field, for `accept`. */
export const nameOfField = (field: string): string => `field:context.${field}`;

/** Evaluates the properties again in a sample of the states, to see which fields of the contexts they read. */
export class PropertyFields {
  /** The fields that some context has had. */
  readonly #present = new Set<string>();
  /** The fields that have been read, by the name of the property. */
  readonly #read = new Map<string, Set<string>>();
  /** The fields that have been read, and are not present. */
  readonly #missing = new Set<string>();
  readonly #first: number;
  #count = 0;
  #next = 0;
  #last: readonly NodeView[] | undefined;

  /** `first` is the number of states that are all examined. */
  constructor(first = 0) {
    this.#first = first;
  }

  see(properties: readonly Property[], views: readonly NodeView[]): void {
    if (++this.#count >= this.#next) this.#examine(properties, views);
    for (const field of this.#missing) if (views.some(({ context }) => field in Object(context))) this.#add(field);
  }

  /** The fields that a property reads, each with whether some context has had it. */
  readBy({ name }: Pick<Property, 'name'>): readonly (readonly [field: string, isPresent: boolean])[] {
    return [...(this.#read.get(name) ?? [])].map((field) => [field, this.#present.has(field)]);
  }

  #add(field: string): void {
    this.#present.add(field);
    this.#missing.delete(field);
  }

  #examine(properties: readonly Property[], views: readonly NodeView[]): void {
    this.#next = this.#count < this.#first ? 0 : this.#count * SPACING;
    for (const { context } of views) for (const field in Object(context)) this.#add(field);
    const last = this.#last ?? views;
    this.#last = [...views];
    // The host's own evaluation reports the errors.
    for (const property of properties)
      unlessThrown(() => {
        const { name } = property;
        const nodes = this.#watched(name, views);
        if (property.kind === 'step')
          return this.#watched(name, last).map((before, at) => property.holds(before, nodes[at] as NodeView));
        return [property.when, property.holds].map(
          (condition) => condition && evaluateWithoutNetwork(name, (none) => condition.call(property, nodes, none)),
        );
      });
  }

  #watched(property: string, views: readonly NodeView[]): readonly NodeView[] {
    const read = this.#read.get(property) ?? new Set();
    this.#read.set(property, read);
    const get = (context: object, field: string | symbol) => {
      // `JSON.stringify` asks each object for `toJSON`.
      if (typeof field === 'string' && field !== 'toJSON') {
        read.add(field);
        if (field in context) this.#add(field);
        else if (!this.#present.has(field)) this.#missing.add(field);
      }
      return Reflect.get(context, field);
    };
    return views.map((view) => ({ ...view, context: new Proxy(Object(view.context), { get }) }));
  }
}
