import type { TreeActor } from '../tree/actor.ts';
import { isMachineSnapshot } from '../tree/actors.ts';
import { resolveLinks } from './decoder.ts';
import { EndedActor } from './ended-actor.ts';
import type { ActorIdPath } from './record.ts';
import type { ActorLink } from './storable.ts';

/** Replaces the stored references of one record by the restored actors. */
export class RestoredLinks {
  readonly #actorAt: (path: ActorIdPath) => TreeActor | undefined;
  readonly #ended = new Map<ActorLink, EndedActor>();
  readonly #seen = new Map<unknown, unknown>();

  constructor(actorAt: (path: ActorIdPath) => TreeActor | undefined) {
    this.#actorAt = actorAt;
  }

  linkSnapshot({ _snapshot: snapshot }: TreeActor): void {
    const fields = snapshot as Record<string, unknown>;
    for (const field of isMachineSnapshot(snapshot) ? ['context', 'output', 'error'] : Object.keys(fields))
      fields[field] = this.linked(fields[field]);
  }

  linked(value: unknown): unknown {
    return resolveLinks(value, (link) => this.#resolve(link), this.#seen);
  }

  #resolve(link: ActorLink): unknown {
    const { path, status } = link;
    const running = status ? undefined : this.#actorAt(path);
    if (running) return running;
    const parent = this.#resolve({ path: path.slice(0, -1), status: undefined });
    const ended = this.#ended.get(link) ?? new EndedActor(path.at(-1) as string, status ?? 'stopped', parent);
    this.#ended.set(link, ended);
    return ended;
  }
}
