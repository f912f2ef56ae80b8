import type { EntityWrite } from '../../contract/store.ts';
import { FieldIndexes } from '../sorted/field-indexes.ts';
import type { EntityTableState, entityTableMachine } from './state.ts';

type TableMachine = ReturnType<typeof entityTableMachine>;

interface Step {
  readonly before: EntityTableState;
  readonly writes: readonly EntityWrite[];
  readonly refused: readonly string[];
}

/** Keeps the indexes in step with a replica. `apply` only notes its writes, because Raft may discard its result. */
export class IndexFeed {
  readonly indexes = new FieldIndexes();
  /** The step that has led to each state that the indexes have not reached. */
  readonly #steps = new WeakMap<EntityTableState, Step>();
  #reached: EntityTableState | undefined;

  watch(machine: TableMachine): TableMachine {
    return {
      ...machine,
      // The replica never adopts a rehearsed state, so nothing would release its steps.
      rehearse: machine.apply,
      apply: (before, command, index) => {
        const result = machine.apply(before, command, index);
        const [state, { refused = [] }] = result;
        const writes = command.type === 'commit' ? command.writes : [];
        if (state !== before) this.#steps.set(state, { before, writes, refused });
        return result;
      },
    };
  }

  /** Brings the indexes to `state`. It drops them unless known steps lead there, as after a Raft snapshot. */
  advanceTo(state: EntityTableState): void {
    const steps: Step[] = [];
    let earliest = state;
    for (let step = this.#steps.get(earliest); step; step = this.#steps.get(earliest)) {
      this.#steps.delete(earliest);
      steps.push(step);
      earliest = step.before;
    }
    if (earliest !== this.#reached) this.indexes.clear();
    this.#reached = state;
    for (const { writes, refused } of steps.reverse()) this.indexes.committed(writes, refused);
  }
}
