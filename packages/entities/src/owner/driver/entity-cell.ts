import { address } from '@synod/protocol';
import { type ActorStep, type CellDriver, DrivenCell } from '@synod/runtime/internal/hosting';
import type { HostedTimer, StepTransaction } from '@synod/statechart/internal/host';
import { entityActorName, idOfRow } from '../../values/ids.ts';
import type { OwnerContext, RowView } from '../context.ts';

/** The cell of an entity. Its steps never inherit the async context of a promise that sends it an event. */
export class EntityCell extends DrivenCell {
  readonly #context: OwnerContext;

  constructor({ host, id }: RowView, input: unknown, driver: CellDriver) {
    const { system, internals, name, machine, version, migrate } = host.context;
    const at = address(entityActorName(name, idOfRow(id)), system.node);
    super(internals, at, machine, { input, version, migrate, driver });
    this.#context = host.context;
  }

  protected override fired({ dueAt }: HostedTimer): void {
    this.#context.onTimer?.(Math.max(0, this.wallTime() - dueAt));
  }

  protected override run(take: () => StepTransaction, cause: ActorStep['cause']): void {
    this.#context.asyncContext.run(() => super.run(take, cause));
  }
}
