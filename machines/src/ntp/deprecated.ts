// Released names of `synod/machines/ntp` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  ClockStepped,
  /** @deprecated Internal. */
  ClockStepped as Stepped,
  /** @deprecated Internal. */
  NtpContext,
  /** @deprecated Internal. */
  NtpInput,
  /** @deprecated Internal. */
  ServerAssociation,
  /** @deprecated Internal. */
  ServerAssociation as Server,
} from './context.ts';
export {
  /** @deprecated Internal. */
  type FilterResult,
  /** @deprecated Internal. */
  type FilterResult as Filtered,
  /** @deprecated Internal. */
  filterClockSamples,
  /** @deprecated Internal. */
  filterClockSamples as filter,
} from './filter.ts';
export type {
  /** @deprecated Internal. */
  NtpEvent,
  /** @deprecated Internal. */
  NtpMessage,
  /** @deprecated Internal. */
  Request,
  /** @deprecated Internal. */
  Response,
} from './messages.ts';
