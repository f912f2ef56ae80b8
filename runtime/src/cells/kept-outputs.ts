import { copyData, type HostedActor, idPathOf, type TreeActor } from '@synod/statechart/internal/host';

/** The outputs of a persisted actor's promises that its machine has failed to take. A restart gets them again. */
export class KeptOutputs {
  /** Copies, because a step that fails may change an output in place. */
  readonly #arrived = new WeakMap<TreeActor, unknown>();
  #kept: TreeActor[] = [];

  get isEmpty(): boolean {
    return this.#kept.length === 0;
  }

  /** Remembers the output of a call. */
  follow(actor: TreeActor, call: PromiseLike<unknown>): Promise<unknown> {
    const result = Promise.resolve(call);
    result.then((output) => this.#arrived.set(actor, copyData(output))).catch(() => {});
    return result;
  }

  /** Call it with the actors of a failed step, before the undo. */
  keep(touched: readonly TreeActor[]): void {
    const ended = touched.filter((actor) => this.#arrived.has(actor) && actor.getSnapshot().status === 'done');
    this.#kept = [...new Set([...this.#kept, ...ended])];
  }

  outputOf(actor: TreeActor): { readonly output: unknown } | undefined {
    return this.#kept.includes(actor) ? { output: copyData(this.#arrived.get(actor)) } : undefined;
  }

  /** Forgets the outputs of the promises that `live` no longer runs. */
  prune(live?: HostedActor): void {
    if (!this.isEmpty) this.#kept = this.#kept.filter((actor) => live?.actorAt(idPathOf(actor)) === actor);
  }

  /** Passes the outputs on to the actors of a restored machine. */
  moveTo(live: HostedActor): void {
    this.#kept = this.#kept.flatMap((earlier) => {
      const actor = live.actorAt(idPathOf(earlier));
      if (actor) this.#arrived.set(actor, this.#arrived.get(earlier));
      return actor ?? [];
    });
  }
}
