/** Selects at most `count` items. Successive turns go through the whole list. */
export const inTurn = <T>(items: readonly T[], count: number, turn: number): readonly T[] =>
  items.filter((_, place) => (place + turn * count) % items.length < count);
