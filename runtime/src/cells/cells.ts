import type { EventObject } from 'xstate';
import type { Cell } from '../cell.ts';

/** The actors of one node, by name. */
export class Cells extends Map<string, Cell> {
  /** The names of the system's own actors, which belong to no snapshot. */
  readonly services = new Set<string>();
  readonly #added: (name: string) => void;

  /** `added` is called once an actor can receive messages, before it starts. */
  constructor(added: (name: string) => void) {
    super();
    this.#added = added;
  }

  /** Adds an actor and starts it; if that fails, removes it again. Only the system's own actors have `emitted`. */
  async start(name: string, cell: Cell, emitted?: (event: EventObject) => void): Promise<Cell> {
    if (emitted) {
      this.services.add(name);
      cell.emitted$.subscribe(emitted);
    }
    this.set(name, cell);
    this.#added(name);
    try {
      await cell.start();
      return cell;
    } catch (error) {
      this.delete(name);
      cell.kill();
      throw error;
    }
  }
}
