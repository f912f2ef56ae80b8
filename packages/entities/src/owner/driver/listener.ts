import type { HeldTimers } from '../inbox/held-timers.ts';
import type { RowStep } from '../step/step.ts';
import type { SqlWrites } from './sql-call.ts';

/** What an entity's machine needs from its driver. */
export interface MachineListener extends SqlWrites {
  readonly heldTimers: HeldTimers | undefined;
  /** Asks for a commit. */
  flush(): void;
  /** Receives each step that is stored and can no longer be undone, and each stored undo. */
  publish(step: Pick<RowStep, 'kind' | 'state' | 'messages'>): void;
}
