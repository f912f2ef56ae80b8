/** The options of `erase`. */
export interface EraseOptions {
  /**
   * The exact names or paths of the fields, such as `email` or `customer.name`. Each matches at any depth. If the
   * context has it at several paths, the erasure fails with `ENTITY_FIELD_AMBIGUOUS`, and nothing changes.
   */
  readonly fields: readonly string[];
  /**
   * What to do with an erased text in a field that is not named. Without this option, such a text fails the erasure
   * with `ENTITY_HAS_COPIES`, and nothing changes.
   */
  readonly copies?: 'erase' | 'keep' | undefined;
  /** The caller, for the history. */
  readonly by?: unknown;
}

/** The result of `erase`. */
export interface EraseResult {
  /**
   * For each field that the entity or its history has: how many values outside the history have changed, and how many
   * records of the history. Both are 0 if the field was empty or already erased.
   */
  readonly erased: readonly { readonly field: string; readonly places: number; readonly records: number }[];
  /** The fields that were found nowhere. Check their spelling. */
  readonly missing: readonly string[];
  /** The places that may still have the values, as text for people. */
  readonly unreached: readonly string[];
}
