export { type AuthenticationServerInput, authenticationServer } from './authentication-server.ts';
export { client } from './client.ts';
export type { ClientEmitted, ClientInput, ClientRequest } from './client-context.ts';
export { type Key, stringToKey } from './crypto.ts';
export type { ErrorCode } from './errors.ts';
export { type Accepted, type ServiceInput, service } from './service.ts';
export { type TicketGrantingServerInput, ticketGrantingServer } from './ticket-granting-server.ts';
export { specification } from './verify/specification.ts';
