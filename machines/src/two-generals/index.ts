export * from './deprecated.ts';
export { type Decided, type GeneralContext, type GeneralInput, general, messengersFor } from './machine.ts';
export type { GeneralEvent, GeneralMessage } from './messages.ts';
export { type AttackPlan, attackConfiguration, type Plan, specification } from './verify/specification.ts';
