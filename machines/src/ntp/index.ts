export { read } from './clock.ts';
export { type ClockStepped, errorBound, type NtpContext, type NtpInput, type ServerAssociation } from './context.ts';
export * from './deprecated.ts';
export { type FilterResult, filterClockSamples } from './filter.ts';
export { ntp } from './machine.ts';
export type { NtpEvent, NtpMessage, Request, Response } from './messages.ts';
export { specification } from './verify/specification.ts';
