import { check } from '@synod/checker';
import { specification } from '@synod/machines/ben-or';
import { BITS, type Bit, decides, deterministicConfiguration } from '@synod/machines/internal/ben-or';
import { assert } from '@synod/protocol';

/** An initial configuration of the deterministic protocol. It is bivalent if it has two decisions. */
export interface InitialConfiguration {
  readonly values: readonly Bit[];
  /** The decisions that some run reaches. */
  readonly decisions: readonly Bit[];
  readonly states: number;
}

/** The processes are alike, so the order of their values does not matter. */
const VALUES = [
  [0, 0, 0],
  [0, 0, 1],
  [0, 1, 1],
  [1, 1, 1],
] as const;

/** Explores all runs from each start. */
export const exploreStarts = (): readonly InitialConfiguration[] =>
  VALUES.map((values) => {
    const { properties, distinct } = check(
      { ...deterministicConfiguration(values), properties: BITS.map(decides) },
      specification.roles,
    );
    assert(
      properties.every(({ verdict }) => verdict !== 'unknown'),
      `the search from ${values} is incomplete`,
    );
    return { values, decisions: BITS.filter((bit) => properties[bit]?.verdict === 'holds'), states: distinct };
  });
