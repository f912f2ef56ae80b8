// For Synod's other packages. This entry is not published.

export type { PhiContext, PhiInput } from './context.ts';
export { deviationsUntil, estimateOf, silenceOf } from './phi.ts';
