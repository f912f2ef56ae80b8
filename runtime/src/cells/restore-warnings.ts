import type { restoreActor } from '@synod/statechart/internal/host';

/** Describes what a restore has found that suggests a machine was changed without a version or a migration. */
export function* describeChanges(
  { added, unhandled }: ReturnType<typeof restoreActor>,
  machine: string,
  isSameVersion: boolean,
): Generator<string> {
  const actor = `A stored actor of the machine "${machine}"`;
  if (added.length > 0 && isSameVersion)
    yield `${actor} got what it lacked: ${added.join(', ')}. If that is intended, raise its version.`;
  for (const type of unhandled)
    yield `${actor} has the delayed event ${type}, which no transition takes; convert it in "events".`;
}
