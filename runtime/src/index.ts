export { createFaultyStorage } from './faults/faulty-storage.ts';
export * from './node-deprecated.ts';
export * from './portable.ts';
export { holderOf } from './storage/directory-lock.ts';
export { createLmdbStorage, type LmdbStorageOptions } from './storage/lmdb.ts';
export { identifyNode } from './transport/identify.ts';
export type { WebSocketTransportOptions } from './transport/options.ts';
export type { Trust } from './transport/trust.ts';
export { createWebSocketTransport, type WebSocketTransport } from './transport/websocket.ts';
