import type { EntitySettings } from '../settings/settings.ts';
import { SLOW_MS } from '../settings/start-up.ts';

/** The version of a message whose receiver's version is unknown. */
export const UNKNOWN_VERSION = 0;

interface OpenKind {
  readonly instance: string;
  readonly version: number;
  readonly receivers: ReceiverVersions;
}

/** Tells for which version of each receiving kind the machine of one open kind was written. */
export class ReceiverVersions {
  readonly #settings: EntitySettings;
  readonly #kinds: ReadonlyMap<string, OpenKind>;
  readonly #openedAt: number;
  /** The versions of the kinds that have closed since. This machine has not changed, so it still sends their form. */
  readonly #closed = new Map<string, number>();
  /** The closed kinds whose successors belong to the same load of the app as this machine. */
  readonly #awaited = new Set<string>();

  constructor(settings: EntitySettings, kinds: ReadonlyMap<string, OpenKind>) {
    this.#settings = settings;
    this.#kinds = kinds;
    this.#openedAt = settings.clock.now();
  }

  of(name: string): number {
    const kind = this.#kinds.get(name);
    const closed = this.#closed.get(name);
    if (closed !== undefined) return Math.min(closed, kind?.version ?? closed);
    return kind && !this.#expectsNewVersion(kind) ? kind.version : UNKNOWN_VERSION;
  }

  /** Call it when a kind begins to close. */
  closing(name: string): void {
    const { startUp, instance } = this.#settings;
    const kind = this.#kinds.get(name);
    const version = this.of(name);
    const isOfEarlierLoad = kind && startUp.holds(instance) && !startUp.holds(kind.instance);
    this.#closed.set(name, version);
    if (isOfEarlierLoad || version === UNKNOWN_VERSION) this.#awaited.add(name);
  }

  opened(name: string): void {
    if (this.#awaited.delete(name)) this.#closed.delete(name);
  }

  /** A load of the app that raised this kind's version may still raise that of a kind which has seen the older one. */
  #expectsNewVersion(kind: OpenKind): boolean {
    const { startUp, instance, name, version, clock, internals } = this.#settings;
    if ((kind.receivers.#closed.get(name) || version) >= version) return false;
    return startUp.holds(instance) || (!!internals.reuse && clock.now() < this.#openedAt + SLOW_MS);
  }
}
