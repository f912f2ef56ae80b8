// For Synod's other packages. This entry is not published.

export type { ClockStepped, NtpContext, NtpInput, ServerAssociation } from './context.ts';
export { filterClockSamples } from './filter.ts';
export type { Request, Response } from './messages.ts';
