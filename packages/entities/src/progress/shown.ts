import { type AttemptProgress, attemptOf, type ProgressLog, progressByName, type WithOthers } from './logs.ts';

export const NO_PROGRESS: Readonly<Partial<Record<string, WithOthers<AttemptProgress>>>> = Object.freeze({});

/** The progress that belongs to the view which a page shows of one entity. */
export class EntryProgress {
  logs: readonly ProgressLog[] = [];
  /** It keeps its identity until the progress changes. */
  shown = NO_PROGRESS;
  /** The promises that run in the shown view, if that is the answer to a write. */
  #running: readonly string[] | undefined;

  /** `isBehind`: the page shows a later view than the stream does. */
  streamed(logs: readonly ProgressLog[], isBehind: boolean): void {
    if (!isBehind) this.#running = undefined;
    this.#show(logs);
  }

  answered(running: readonly string[] | undefined): void {
    this.#running = running;
    this.#show(this.logs);
  }

  clear(): void {
    this.streamed([], false);
  }

  #show(all: readonly ProgressLog[]): void {
    const logs = all.filter(({ attempt }) => this.#running?.some((run) => attempt.startsWith(run)) ?? true);
    if (logs.length === this.logs.length && logs.every((log, index) => log === this.logs[index])) return;
    this.logs = logs;
    this.shown = logs.length > 0 ? progressByName(logs, attemptOf) : NO_PROGRESS;
  }
}
