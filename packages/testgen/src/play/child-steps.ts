import { logicKindOf, parentOf, pathOf } from '@synod/statechart/internal';
import type { AnyActor, AnyMachineSnapshot, EventObject, InspectionEvent } from 'xstate';
import type { Expectation } from '../steps/test-case.ts';
import { entryOf } from '../values/memoize.ts';
import { withActorPaths } from '../values/refs.ts';

type Effects = Partial<Record<'received' | 'sent' | 'actions' | 'emitted', unknown[]>>;

/** Collects what the child machines of a run do. */
export class ChildSteps {
  readonly #machines = new WeakSet<object>();
  readonly #stepped = new Map<AnyActor, Effects>();

  /** Call it before an actor's logic is replaced. */
  adopt(actor: AnyActor): void {
    if (!parentOf(actor) || logicKindOf(actor.logic) !== 'machine') return;
    this.#machines.add(actor);
    actor.on('*', (event: EventObject) => this.add(actor, 'emitted', event));
  }

  inspect(inspection: InspectionEvent): void {
    if (inspection.type !== '@xstate.event') return;
    const { actorRef, sourceRef, event } = inspection;
    if (this.#machines.has(actorRef)) entryOf(this.#stepped, actorRef as AnyActor, () => ({}));
    if (event.type.startsWith('xstate.')) return;
    this.add(actorRef, 'received', event);
    if (sourceRef) this.add(sourceRef, 'sent', event);
  }

  add(actor: object, kind: keyof Effects, effect: unknown): void {
    if (!this.#machines.has(actor)) return;
    const effects = entryOf(this.#stepped, actor as AnyActor, (): Effects => ({}));
    effects[kind] ??= [];
    effects[kind].push(effect);
  }

  /** Returns the children that have taken a step since the last `clear`, sorted by path. */
  report(): NonNullable<Expectation['children']> {
    const children = [...this.#stepped].map(([actor, effects]) => {
      const { value, context = {} } = actor.getSnapshot() as AnyMachineSnapshot;
      const data = withActorPaths({ ...(Object.keys(context).length > 0 && { context }), ...effects }) as object;
      return { path: pathOf(actor), state: value, ...data };
    });
    return children.sort((a, b) => Number(a.path > b.path) - Number(a.path < b.path));
  }

  clear(): void {
    this.#stepped.clear();
  }
}
