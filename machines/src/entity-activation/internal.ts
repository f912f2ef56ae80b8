// For Synod's other packages. This entry is not published.

export { activationMachine } from './activation.ts';
export type { ActivationCommand, ActivationEvent } from './rules.ts';
