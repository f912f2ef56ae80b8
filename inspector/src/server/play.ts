import type { TraceRecord } from '@synod/protocol';
import type { PlayState } from '@synod/protocol/internal/verify';
import type { PlayCommand } from '../model/system/play.ts';

/** Receives the trace of a cluster that is being played. */
export interface PlayWatcher {
  /** A new run begins, at the time 0. */
  startedOver(): void;
  record(record: TraceRecord): void;
}

/** A cluster on a clock that the visitor controls. The host application implements it. */
export interface Play {
  readonly nowMs: number;
  readonly state: PlayState;
  /** @throws SynodError if the command is not possible now. */
  command(command: PlayCommand): void;
  /** Called once, before the first run begins. */
  watch(watcher: PlayWatcher): void;
}
