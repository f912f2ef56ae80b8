/**
 * The time axis shared by all nodes. Lines of a live run are prefixed with their axis time, and other records use
 * their `at`. If a node's clock goes backwards, the node has restarted, and its times continue from the end of the
 * axis.
 */
export class SharedTimeAxis {
  #end = 0;
  readonly #clocks = new Map<string, { last: number; offset: number }>();

  /** A record's time on the shared axis, in milliseconds. */
  place(node: string, at: number, axisMs: number | undefined): number {
    const placed = axisMs ?? this.#own(node, at);
    if (placed > this.#end) this.#end = placed;
    return placed;
  }

  #own(node: string, at: number): number {
    const clock = this.#clocks.get(node);
    if (!clock) {
      this.#clocks.set(node, { last: at, offset: 0 });
      return at;
    }
    if (at < clock.last) clock.offset = this.#end - at;
    clock.last = at;
    return at + clock.offset;
  }
}
