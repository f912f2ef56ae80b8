import { statSync } from 'node:fs';
import { unlessThrown } from '@synod/statechart/internal';

const statsOf = (path: string) => unlessThrown(() => statSync(path, { throwIfNoEntry: false }));

function stampOf(path: string): string {
  const stats = statsOf(path);
  return stats ? [stats.ino, stats.size, stats.mtimeMs, stats.ctimeMs].join() : 'missing';
}

/**
 * Polls files and folders by their paths.
 * So it also notices a save by rename, a deletion, and a change on a network drive.
 */
export class PathWatcher {
  #stamps = new Map<string, string>();
  readonly #timer: NodeJS.Timeout;

  constructor(intervalMs: number, onChange: () => void) {
    this.#timer = setInterval(() => {
      const before = this.#stamps;
      this.#stamps = new Map([...before.keys()].map((path) => [path, stampOf(path)]));
      if ([...before].some(([path, stamp]) => this.#stamps.get(path) !== stamp)) onChange();
    }, intervalMs);
  }

  /** Replaces the paths. A new path counts as changed if it was written after `readAt`. */
  watch(paths: readonly string[], readAt: number): void {
    const firstStampOf = (path: string) => ((statsOf(path)?.ctimeMs ?? 0) > readAt ? 'changed' : stampOf(path));
    this.#stamps = new Map(paths.map((path) => [path, this.#stamps.get(path) ?? firstStampOf(path)]));
  }

  stop(): void {
    clearInterval(this.#timer);
  }
}
