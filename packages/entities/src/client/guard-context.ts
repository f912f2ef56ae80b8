import { SynodError } from '@synod/protocol';
import { type InternalActor, RestoredLinks, StorageDecoder } from '@synod/statechart/internal/host';
import type { StoredSnapshot } from '../requests/requests.ts';

/** A running actor, as far as a snapshot knows it. */
class KnownActor {
  readonly id: string | undefined;

  constructor(id: string | undefined) {
    this.id = id;
  }

  getSnapshot(): never {
    throw new SynodError(
      'ENTITY_UNSUPPORTED',
      `The snapshot of an entity has no children, so "can" cannot run a guard that reads "${this.id}"; keep what the guard needs in the context, or send the event and read its outcome.`,
    );
  }
}

/** Returns a copy of a context for the guards of `can`. Each reference to a child has that child's id. */
export function contextForGuards({ context, output, traits }: StoredSnapshot): unknown {
  const actors = new Map<string, KnownActor>();
  const links = new RestoredLinks((path) => {
    const key = JSON.stringify(path);
    if (!actors.has(key)) actors.set(key, new KnownActor(path.at(-1)));
    return actors.get(key) as unknown as InternalActor;
  });
  const copy = new StorageDecoder(true).value({ context, output }, [], traits) as StoredSnapshot;
  return links.linked(copy.context);
}
