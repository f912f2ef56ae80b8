// Released names of `synod/machines/kerberos` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  AuthenticationServerInput,
} from './authentication-server.ts';
export type {
  /** @deprecated Internal. */
  ClientEmitted,
  /** @deprecated Internal. */
  ClientInput,
  /** @deprecated Internal. */
  ClientRequest,
} from './client-context.ts';
export type {
  /** @deprecated Internal. */
  Key,
} from './crypto.ts';
export type {
  /** @deprecated Internal. */
  ErrorCode,
} from './errors.ts';
export type {
  /** @deprecated Internal. */
  Accepted,
  /** @deprecated Internal. */
  ServiceInput,
} from './service.ts';
export type {
  /** @deprecated Internal. */
  TicketGrantingServerInput,
} from './ticket-granting-server.ts';
