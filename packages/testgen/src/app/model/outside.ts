import { machineAndDescendants } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { callbackEventTypesOf, sentEventTypesOf } from '../../payloads/sent-events.ts';
import { eventDescriptorsOf } from '../../world/unhandled.ts';

/** XState 4's own events. Migrated machines may still have handlers for them. */
const V4_EVENT = /^(done\.(invoke|state)|error\.platform)\b/;

/** The events that tell an entity of a rejected message. */
export const REJECTION_EVENTS = ['entity.undelivered', 'entity.notTaken'];

const levelOf = (path: string) => (path === '' ? 'root' : 'child');

/** Decides which event types come from outside to one root machine, and which to its descendants. */
export class OutsideEvents {
  readonly withheld = new Set<string>();
  readonly #offered = { root: new Set<string>(), child: new Set<string>() };
  readonly #internal: Record<'root' | 'child', Set<string>>;
  /** The event types that a child gets only through the root. */
  readonly #throughRoot: Set<string>;
  /** These do not come from outside, but a callback with unknown events may send them too. */
  readonly #ofCallbacks: Record<'root' | 'child', readonly string[]>;
  readonly #listed: readonly string[] | undefined;

  /** `peers` are the other deployed machines, and `listed` is the option `outside`. */
  constructor(root: AnyStateMachine, peers: readonly AnyStateMachine[], listed: readonly string[] | undefined) {
    const own = sentEventTypesOf(root);
    const remote = peers.flatMap(machineAndDescendants).flatMap((each) => sentEventTypesOf(each).remote);
    const children = machineAndDescendants(root).slice(1);
    this.#listed = listed;
    this.#ofCallbacks = { root: callbackEventTypesOf(root), child: children.flatMap(callbackEventTypesOf) };
    this.#throughRoot = new Set(eventDescriptorsOf(root));
    this.#internal = { root: new Set([...REJECTION_EVENTS, ...own.self, ...remote]), child: new Set(own.down) };
    for (const child of children) {
      const { self, up, down } = sentEventTypesOf(child);
      const handled = eventDescriptorsOf(child);
      for (const type of [...self, ...down]) this.#internal.child.add(type);
      for (const type of up) {
        // A child that handles an event and sends the same type only passes it on.
        if (!handled.includes(type)) this.#internal.child.add(type);
        else if (down.includes(type)) continue;
        else if (!listed) this.#throughRoot.delete(type);
        this.#internal.root.add(type);
      }
    }
  }

  /** The event types that were sent from outside. */
  get offered(): readonly string[] {
    return [...this.#offered.root, ...this.#offered.child];
  }

  /** The event types that come from outside or from callbacks. */
  get arriving(): readonly string[] {
    return [...this.offered, ...this.#ofCallbacks.root, ...this.#ofCallbacks.child];
  }

  /** The event types that the app itself sends to any actor. */
  get internal(): readonly string[] {
    return [...this.#internal.root, ...this.#internal.child];
  }

  /** Whether the app itself sends this event type to the actor at `path`. */
  isInternal(type: string, path: string): boolean {
    return this.#internal[levelOf(path)].has(type) || V4_EVENT.test(type);
  }

  /** Whether the search sends this event type to the actor at `path`. The answer is recorded for the report. */
  offers(type: string, path: string): boolean {
    const isOutside =
      this.#listed?.includes(type) ?? !(this.isInternal(type, path) || this.#ofCallbacks[levelOf(path)].includes(type));
    const isOffered = isOutside && (path === '' || !this.#throughRoot.has(type));
    (isOffered ? this.#offered[levelOf(path)] : this.withheld).add(type);
    return isOffered;
  }

  /** Records that the app sent an event type. Returns whether the search has wrongly sent that type from outside. */
  markInternal(type: string, path: string): boolean {
    this.#internal[levelOf(path)].add(type);
    return !this.#listed && this.#offered[levelOf(path)].delete(type);
  }
}
