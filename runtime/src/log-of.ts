// The facts about a system that `checkOptions` needs.
import type { OptionLog } from '@synod/statechart/internal';

/** The log of a system. It is `undefined` for any other value, which the caller reports later. */
export const logOf = (system: unknown): OptionLog | undefined =>
  (system as { readonly internals?: { readonly host?: OptionLog } } | undefined)?.internals?.host;
