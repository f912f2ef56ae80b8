import { signal } from '@preact/signals';
import type { LoggedRun } from '../../src/model/app/log.ts';

export interface TracedValue {
  readonly run: LoggedRun;
  readonly actor: string;
  readonly path: readonly string[];
  /** The position of the cursor at the click. */
  readonly clickedAt: number;
}

/** The context value that the user clicked last. */
export const tracedValue = signal<TracedValue | undefined>(undefined);

/** Whether the changes of the traced value take the place of the selected step's details. */
export const listsChanges = signal(false);
