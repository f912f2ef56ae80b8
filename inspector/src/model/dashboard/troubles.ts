import { type EntityTrouble, TROUBLES, type TroubleScan } from '../system/entity-scans.ts';

/** The meaning of each trouble, and what an operator can do about it. */
export const TROUBLE_ADVICE: Readonly<Record<EntityTrouble, string>> = {
  parked: 'Their steps keep failing. Fix the code or the data, and then resume them.',
  stranded: 'No running version can read them. Deploy the one that has stored them, or repair their migration.',
  retrying: 'Their calls fail, and are repeated. Check the service that the error names.',
  overdue: 'Their timers are late. Check that each shard has an owner, and that no instance is overloaded.',
};

/** The troubles that some entity has, the gravest first. */
export const presentTroubles = (summary: TroubleScan['result']) =>
  TROUBLES.flatMap((trouble) => (summary?.[trouble].count ? { trouble, ...summary[trouble] } : []));
