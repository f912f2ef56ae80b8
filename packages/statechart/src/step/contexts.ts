import type { AnyActorScope, AnyStateMachine } from 'xstate';

type Merge = (context: object, change: object | null | undefined) => object;

export interface MergesContexts {
  /** `live` is the scope of the actor, if the step has one. */
  merge(context: object, change: object | null | undefined, live?: AnyActorScope): object;
  /** Returns the context with which an actor starts, given the object in its chart. */
  initial?(context: object, live: AnyActorScope | undefined): object;
  /** Receives the result of the function of an `enqueueActions`, and the actions that it has passed to `enqueue`. */
  collected?(
    returned: unknown,
    enqueued: readonly unknown[],
    step: { readonly machine: AnyStateMachine; readonly live: AnyActorScope | undefined },
  ): void;
}

/** After this many changes of the context's shape, no further merge functions are generated. */
const MAX_SHAPES = 8;

/**
 * A fast `Object.assign({}, context, change)`. A machine's contexts mostly have the same fields in the same order, and
 * a generated object literal copies them five times as fast. Symbol keys are lost; XState's `MachineContext` allows
 * only string keys.
 */
export class ContextMerger {
  #fields: readonly string[] = [];
  #merge: Merge | undefined;
  #shapes = 0;

  /** Returns a copy of `context` with the fields of `change`, if any. */
  merge(context: object, change: object | null | undefined): object {
    if (this.#merge && this.#fits(context)) return this.#merge(context, change);
    if (this.#shapes < MAX_SHAPES) this.#learn(context);
    return Object.assign({ ...context }, change);
  }

  #fits(context: object): boolean {
    const fields = this.#fields;
    let at = 0;
    for (const field in context) if (field !== fields[at++]) return false;
    return at === fields.length;
  }

  #learn(context: object): void {
    this.#shapes++;
    this.#fields = Object.keys(context);
    this.#merge = this.#fields.length > 0 && !this.#fields.includes('__proto__') ? mergeOf(this.#fields) : undefined;
  }
}

/**
 * Generates a merge function for these fields.
 * Returns undefined if `new Function` is forbidden, as by a Content Security Policy.
 */
function mergeOf(fields: readonly string[]): Merge | undefined {
  const names = fields.map((field) => JSON.stringify(field));
  const code = `
    const merged = { ${names.map((name) => `${name}: context[${name}]`).join(', ')} };
    for (const field in change) {
      if (!Object.prototype.hasOwnProperty.call(change, field)) continue;
      const value = change[field];
      switch (field) {
        ${names.map((name) => `case ${name}: merged[${name}] = value; break;`).join('\n')}
        default: merged[field] = value;
      }
    }
    return merged;`;
  try {
    return new Function('context', 'change', code) as Merge;
  } catch {
    return undefined;
  }
}
