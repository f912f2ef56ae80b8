// Released names of `synod/runtime/wire` that are not public. They keep working for existing programs.

export {
  /** @deprecated Use `Clock` of `synod/runtime`. */
  type Clock,
  /** @deprecated Use `systemClock` of `synod/runtime`. */
  systemClock,
  /** @deprecated Use `Timer` of `synod/runtime`. */
  type Timer,
} from './clock.ts';
export {
  /** @deprecated Internal. */
  Tracer,
} from './tracer.ts';
export {
  /** @deprecated Internal. */
  Backoff,
  /** @deprecated Internal. */
  DEFAULT_BACKOFF,
} from './transport/backoff.ts';
export {
  /** @deprecated Internal. */
  ANYBODY,
} from './transport/broadcast.ts';
export {
  /** @deprecated Internal. */
  type Hello,
  /** @deprecated Internal. */
  MAX_TOKEN_LENGTH as MAX_TOKEN,
  /** @deprecated Internal. */
  MAX_TOKEN_LENGTH,
  /** @deprecated Internal. */
  packValue,
  /** @deprecated Internal. */
  unpackMessage,
  /** @deprecated Internal. */
  unpackValue,
} from './transport/codec.ts';
export {
  /** @deprecated Internal. */
  Heartbeat,
} from './transport/heartbeat.ts';
export {
  /** @deprecated Internal. */
  HEAD_BYTES,
  /** @deprecated Internal. */
  pack,
  /** @deprecated Internal. */
  packInto,
  /** @deprecated Internal. */
  type ReplaceBinary,
} from './transport/pack.ts';
export {
  /** @deprecated Internal. */
  PageSocket,
} from './transport/page-socket.ts';
export {
  /** @deprecated Internal. */
  checkSerialisable,
  /** @deprecated Internal. */
  MAX_DEPTH,
} from './transport/serialisable.ts';
export {
  /** @deprecated Internal. */
  type ConnectOptions,
  /** @deprecated Internal. */
  readSettings,
  /** @deprecated Internal. */
  type TransportSettings as Settings,
  /** @deprecated Internal. */
  type TransportSettings,
} from './transport/settings.ts';
export type {
  /** @deprecated Internal. */
  Socket,
  /** @deprecated Internal. */
  SocketEvents,
} from './transport/socket.ts';
export type {
  /** @deprecated Internal. */
  SocketProvider as Line,
  /** @deprecated Internal. */
  SocketProvider,
} from './transport/socket-provider.ts';
export {
  /** @deprecated Internal. */
  SocketTransport,
} from './transport/socket-transport.ts';
export {
  /** @deprecated Internal. */
  printable,
} from './transport/text.ts';
