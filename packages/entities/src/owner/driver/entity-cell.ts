import { address } from '@synod/protocol';
import { type ActorStep, type CellDriver, DrivenCell } from '@synod/runtime/internal/hosting';
import type { StepTransaction } from '@synod/statechart/internal/host';
import type { AsyncContext } from '../../shared/async-context.ts';
import { entityActorName, idOfRow } from '../../values/ids.ts';
import type { RowView } from '../context.ts';

/** The cell of an entity. Its steps never inherit the async context of a promise that sends it an event. */
export class EntityCell extends DrivenCell {
  readonly #asyncContext: AsyncContext;

  constructor({ host, id }: RowView, input: unknown, driver: CellDriver) {
    const { system, internals, name, machine, version, migrate, asyncContext } = host.context;
    const at = address(entityActorName(name, idOfRow(id)), system.node);
    super(internals, at, machine, { input, version, migrate, driver });
    this.#asyncContext = asyncContext;
  }

  protected override run(take: () => StepTransaction, cause: ActorStep['cause']): void {
    this.#asyncContext.run(() => super.run(take, cause));
  }
}
