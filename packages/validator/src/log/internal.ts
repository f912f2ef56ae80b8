// For Synod's other packages. This entry is not published.

export { type DataMapping, type RuleUse, rejectUnfilledPlaceholders } from './mapping.ts';
