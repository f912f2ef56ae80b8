import { Observable, Subject } from 'rxjs';
import type { AnyMachineSnapshot, EventObject } from 'xstate';
import { relayTo } from './relay.ts';

interface Subjects {
  readonly next$: Subject<AnyMachineSnapshot>;
  readonly emitted$: Subject<EventObject>;
  readonly parked$: Subject<unknown>;
}

/** The snapshots and emitted events of a machine. It costs next to nothing while nobody subscribes. */
export class ActorStreams {
  /** True while the subscribers of a new snapshot run. */
  isPublishing = false;
  #subjects: Subjects | undefined;
  #latest: AnyMachineSnapshot | undefined;
  #isComplete = false;
  /** The emitted events that wait for the first subscribers. */
  #held: EventObject[] | undefined;

  /** Undefined until the machine has started. */
  get latest(): AnyMachineSnapshot | undefined {
    return this.#latest;
  }

  /** The current snapshot, once the machine has started, then each new one. */
  get all$(): Observable<AnyMachineSnapshot> {
    return new Observable<AnyMachineSnapshot>((subscriber) => {
      let last: AnyMachineSnapshot | undefined;
      const next = (snapshot: AnyMachineSnapshot) => {
        if (snapshot === last) return;
        last = snapshot;
        subscriber.next(snapshot);
      };
      subscriber.add(this.changes$.subscribe(relayTo(subscriber, next)));
      if (this.#latest) next(this.#latest);
    });
  }

  /** Each new snapshot from now on. As in XState, an app's machine has one for each event, even if it is unchanged. */
  get changes$(): Observable<AnyMachineSnapshot> {
    return this.#observed().next$;
  }

  get emitted$(): Observable<EventObject> {
    return new Observable((subscriber) => {
      // A microtask later, so that the caller can add further subscribers.
      if (this.#held) queueMicrotask(() => this.#releaseHeld());
      return this.#observed().emitted$.subscribe(subscriber);
    });
  }

  /** Emits the actor's error each time it is parked. */
  get parked$(): Observable<unknown> {
    return this.#observed().parked$;
  }

  next(snapshot: AnyMachineSnapshot): void {
    this.#latest = snapshot;
    if (!this.#subjects?.next$.observed) return;
    this.isPublishing = true;
    this.#subjects.next$.next(snapshot);
    this.isPublishing = false;
  }

  emit(event: EventObject): void {
    if (this.#held) this.#held.push(event);
    else this.#subjects?.emitted$.next(event);
  }

  /** Holds back emitted events until they have a subscriber, or `until` calls back. */
  holdEmitted(until: (release: () => void) => void): void {
    if (this.#subjects?.emitted$.observed) return;
    this.#held = [];
    until(() => this.#releaseHeld());
  }

  parked(error: unknown): void {
    this.#subjects?.parked$.next(error);
  }

  /** Sets the status of the last snapshot to `error` or `stopped`, as XState does when an actor ends. */
  conclude(failure: { readonly error: unknown } | undefined): void {
    if (this.#latest?.status !== 'active') return;
    this.#latest = { ...this.#latest, ...failure, status: failure ? 'error' : 'stopped' } as AnyMachineSnapshot;
  }

  complete(): void {
    this.#isComplete = true;
    this.#subjects?.next$.complete();
    if (!this.#held) this.#subjects?.emitted$.complete();
    this.#subjects?.parked$.complete();
  }

  /** Resolves after `complete`. */
  ended(): Promise<void> {
    return this.#isComplete ? Promise.resolve() : new Promise((complete) => this.parked$.subscribe({ complete }));
  }

  #releaseHeld(): void {
    for (const event of this.#held ?? []) this.#subjects?.emitted$.next(event);
    this.#held = undefined;
    if (this.#isComplete) this.complete();
  }

  #observed(): Subjects {
    if (this.#subjects) return this.#subjects;
    this.#subjects = { next$: new Subject(), emitted$: new Subject(), parked$: new Subject() };
    if (this.#isComplete) this.complete();
    return this.#subjects;
  }
}
