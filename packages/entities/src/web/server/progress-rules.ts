import type { EntitySnapshot } from '../../api/snapshot-types.ts';
import { RUNS, type SnapshotCopy } from '../../client/snapshot-copy.ts';
import { progressIdOf } from '../../progress/cursor.ts';
import type { ProgressLog } from '../../progress/logs.ts';
import type { ViewedEntity } from '../wire.ts';
import { appError, type EntityService, isDenial } from './service.ts';

// Applies the option `progress` to callers who have a view.

type Viewer = readonly [snapshot: EntitySnapshot, caller: unknown, id: string];

/** A rule that fails hides the progress, but not the view. */
function maySee(service: EntityService, name: string, viewer: Viewer): boolean {
  const { progress = {} } = service.options;
  try {
    const result: unknown = Object.hasOwn(progress, name) && progress[name]?.(...viewer);
    if (typeof Object(result).then !== 'function') return !isDenial(result);
    Promise.resolve(result).catch(() => {});
    throw new Error('it must not be async; load the rights of a user in "caller".');
  } catch (error) {
    service.report(appError(`The option "progress.${name}"`, error));
    return false;
  }
}

export const visibleProgress = (service: EntityService, logs: readonly ProgressLog[], ...viewer: Viewer) =>
  logs.filter(({ name }) => maySee(service, name, viewer));

/** Adds `running` to the answer to a write, which can overtake the stream. */
export function withRunning(service: EntityService, shown: ViewedEntity | undefined, ...viewer: Viewer) {
  if (!shown || !service.options.progress) return shown;
  const runs = (viewer[0] as unknown as SnapshotCopy)[RUNS].filter(({ name }) => maySee(service, name, viewer));
  return { ...shown, running: runs.map(({ id }) => progressIdOf(id)) };
}
