import { TaskProcess } from '../process/task-process.ts';
import type { ChildTasks } from './child.ts';

/** A process that does the tasks of the machine page. */
export class MachineProcess extends TaskProcess<ChildTasks> {
  constructor({ isBackground = false } = {}) {
    super(new URL('./child.js', import.meta.url), { isBackground });
  }
}

/** Keeps one process ready, because its start takes longer than loading a small machine. */
export class SpareProcess {
  #spare: MachineProcess | undefined;

  warm(): void {
    if (!this.#spare || this.#spare.hasEnded) this.#spare = new MachineProcess();
  }

  take(): MachineProcess {
    const taken = this.#spare?.hasEnded === false ? this.#spare : new MachineProcess();
    this.#spare = undefined;
    return taken;
  }

  stop(): void {
    this.#spare?.stop();
  }
}
