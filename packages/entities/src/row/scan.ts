/** A complete scan for sleeping entities of earlier versions. */
export interface ScanRecord {
  /** The fingerprint of the version, machine and migrations that it has used. */
  readonly code: string;
  /** When it began. */
  readonly at: number;
  /** The fingerprints of the rows that waited or failed. Unlike ids, they may outlast their entities. */
  readonly reported: readonly string[];
}
