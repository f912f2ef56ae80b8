// For Synod's other packages. This entry is not published.

export type { SwimInput } from './context.ts';
export { initialMembers } from './members.ts';
