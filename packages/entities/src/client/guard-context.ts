import { SynodError } from '@synod/protocol';
import { RestoredLinks, StorageDecoder, type TreeActor } from '@synod/statechart/internal/host';
import type { StoredSnapshot } from '../requests/requests.ts';

/** The actor whose `getSnapshot` a guard has looked for last. */
let lastRead: KnownActor | undefined;

/** A running actor, as far as a snapshot knows it. A guard can test that it has no `getSnapshot`. */
class KnownActor {
  readonly id: string | undefined;

  constructor(id: string | undefined) {
    this.id = id;
  }

  get getSnapshot(): undefined {
    lastRead = this;
    return undefined;
  }
}

/** Runs guards. @throws SynodError `ENTITY_UNSUPPORTED` if one fails after it has looked for a child's snapshot. */
export function runGuards<T>(run: () => T): T {
  lastRead = undefined;
  try {
    return run();
  } catch (cause) {
    const child = lastRead as KnownActor | undefined;
    if (!child) throw cause;
    throw new SynodError(
      'ENTITY_UNSUPPORTED',
      `The snapshot of an entity has no children, so "can" cannot run a guard that reads "${child.id}"; keep what the guard needs in the context, or send the event and read its outcome.`,
      { cause },
    );
  }
}

/** Returns a copy of a context for the guards of `can`. Each reference to a child has that child's id. */
export function contextForGuards({ context, output, traits }: StoredSnapshot): unknown {
  const actors = new Map<string, KnownActor>();
  const links = new RestoredLinks((path) => {
    const key = JSON.stringify(path);
    if (!actors.has(key)) actors.set(key, new KnownActor(path.at(-1)));
    return actors.get(key) as unknown as TreeActor;
  });
  const copy = new StorageDecoder(true).value({ context, output }, [], traits) as StoredSnapshot;
  return links.linked(copy.context);
}
