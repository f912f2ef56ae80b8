import type { ActorStep } from '@synod/runtime/internal/hosting';
import type { AnyMachineSnapshot } from 'xstate';
import type { AsyncContext } from '../../shared/async-context.ts';

const RESULT = /^xstate\.(?:done|error)\.actor\.(.*)/s;

/** The async contexts of the requests that have started the running promises of one entity. */
export class PromiseContexts {
  readonly #byActor = new WeakMap<object, AsyncContext>();

  of(actor: object): AsyncContext | undefined {
    return this.#byActor.get(actor);
  }

  /** Gives the promises that a step starts the context of its request, or else of the promise whose result it takes. */
  noteStep({ transaction, promises }: ActorStep, ofRequest: AsyncContext | undefined): void {
    const [trigger] = transaction.triggers;
    const id = trigger && RESULT.exec(trigger.event.type)?.[1];
    const ended = id && (trigger.before as AnyMachineSnapshot).children?.[id];
    const context = ofRequest ?? this.#byActor.get(ended);
    this.#byActor.delete(ended);
    if (!context) return;
    for (const { kind, actor } of transaction.effects)
      if (kind === 'start' && promises?.includes(actor)) this.#byActor.set(actor, context);
  }
}
