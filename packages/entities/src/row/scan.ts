/** A complete scan for sleeping entities. */
export interface ScanRecord {
  /** The `chartOf` its host. */
  readonly code: string;
  /** When it began. */
  readonly at: number;
  /** The fingerprints of the rows that waited or failed. Unlike ids, they may outlast their entities. */
  readonly reported: readonly string[];
}

/** The result of a look for stranded entities. */
export interface StrandedRecord {
  /** The highest version among the hosts, and the sum of the shards' tokens, when it began. */
  readonly running: number;
  readonly tokens: number;
  /** When the hosts' versions changed to those that strand the entities. */
  readonly since: number;
  /** The numbers of entities that a later version has stored, and of those that wait for a migration. */
  readonly newer: number;
  readonly unfit: number;
  /** The versions and states that lack a migration, each pair as JSON. */
  readonly groups: readonly string[];
  /** The fingerprints of at most 1,000 rows whose migration fails, and of as many that wait for `migrateAll`. */
  readonly failing: readonly string[];
  /** The number of such rows that `failing` has no room for. */
  readonly unnamed?: number;
}
