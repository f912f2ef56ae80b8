// For Synod's other packages. This entry is not published.

export type { DataMapping, RuleUse } from './mapping.ts';
