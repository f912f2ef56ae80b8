// The exports shared by Node and browsers.

export type { Client } from './client/client.ts';
export { RpcError } from './errors.ts';
export {
  type CallContext,
  type CallOptions,
  defineInterface,
  type Implementation,
  type Interface,
  type Procedure,
} from './interface.ts';
export type { Server } from './server/server.ts';
