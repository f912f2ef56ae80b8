/**
 * The faults that an election withstands. Clocks that jump are none of them: only a token helps then. The others concern what a key-value store has
 * and an election has not.
 */
export const ELECT_FAULTS: readonly string[] = [
  ...['kill', 'pause', 'partition', 'one-way', 'drop', 'delay', 'duplicate', 'reorder', 'slow-disk', 'full-disk'],
];
