/** The result of one tool for one machine. */
export interface TestgenRow {
  /** Number of distinct states, and states explored per second. Absent if the state space is too large. */
  readonly states?: number;
  readonly statesPerSecond?: number;
  readonly tests: number;
  readonly steps: number;
  /** Time to generate the tests, in milliseconds. */
  readonly ms: number;
  readonly transitions: number;
  /** Mutation score from 0 to 1, comparing everything observable. Absent for tests of several machines. */
  readonly score?: number;
  /**
   * Mutation score of the best tests: pairs of transitions for Synod,
   * all simple paths for `@xstate/graph` if these can be enumerated.
   */
  readonly best?: number;
  /** Why the tool supports the machine only partly. */
  readonly trouble?: string;
}

/** The result if a tool generated no tests. */
export interface GenerationFailure {
  readonly trouble: string;
}
