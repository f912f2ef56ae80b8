export { authenticationServer } from './authentication-server.ts';
export { client } from './client.ts';
export { stringToKey } from './crypto.ts';
export { service } from './service.ts';
export { ticketGrantingServer } from './ticket-granting-server.ts';
export { specification } from './verify/specification.ts';
