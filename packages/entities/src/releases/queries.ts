// The rules for queries of programs, and on rows, from 0.3.0. That release has no details: fields, times and versions.

export const MISSING_DETAILS_ADVICE = 'Call migrateAll() if Synod 0.3.0 has stored the rows.';
