// For Synod's other packages. This entry is not published.

export { messengersFor } from './machine.ts';
export { type AttackPlan, attackConfiguration } from './verify/specification.ts';
