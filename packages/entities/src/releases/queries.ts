// The rules for queries of programs, and on rows, from 0.3.0. That release has no details: fields, times and versions.

/** `list` of 0.3.0 accepts unknown keys beside its own conditions. So only a query on details may refuse them. */
export const refusalInList = <Refuse>(needsDetails: boolean, refuse: Refuse) => needsDetails && { refuse };

export const MISSING_DETAILS_ADVICE = 'Call migrateAll() if Synod 0.3.0 has stored the rows.';
