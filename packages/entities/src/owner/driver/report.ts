import type { DrivenPromise } from '@synod/runtime/internal/hosting';
import { idPathOf } from '@synod/statechart/internal/host';
import { PROGRESS_READER } from '../../api/progress.ts';
import type { RowView } from '../context.ts';
import { nameOfPromise } from './waits.ts';

/** Gives a signal its reporter of progress. */
export type AttachReporter = (signal: AbortSignal, hasEnded: () => boolean) => void;

/** Empties the progress of a run for its next attempt. */
export function beginProgress({ host, location }: RowView, run: string, start: DrivenPromise): AttachReporter {
  const { id: rowId, shard } = location;
  host.progress.restart(rowId, run);
  return (signal, hasEnded) => {
    const describe = () => ({ name: nameOfPromise(start), id: idPathOf(start.actor).join('/') });
    host.progress.attach(signal, { rowId, shard, run, describe, hasEnded });
  };
}

/** Lets the actions of a promise's entity call `reportedProgress`. */
export function offerProgress(row: RowView, { args }: DrivenPromise): void {
  const value = () => row.host.progress.reportedIn(row.id, row.state);
  Object.defineProperty(args.system, PROGRESS_READER, { value, configurable: true });
}
