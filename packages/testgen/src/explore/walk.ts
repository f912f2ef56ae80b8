/**
 * Extends a run by at most `most` moves, and yields each.
 * A strategy lists its moves lazily, best first; a run ends without one.
 */
export function* walk<T>(start: T, most: number, movesAfter: (last: T) => Iterable<T>): Generator<T> {
  for (let last = start, count = 0; count < most; count++) {
    const [move] = movesAfter(last);
    if (!move) return;
    yield move;
    last = move;
  }
}
