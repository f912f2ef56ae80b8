// Released names of `synod/rpc` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  Semantics,
} from '@synod/machines/internal/rpc';
export type {
  /** @deprecated Internal. */
  RpcErrorOptions,
} from './errors.ts';
export type {
  /** @deprecated Internal. */
  Procedures,
  /** @deprecated Internal. */
  Stubs,
} from './interface.ts';
export type {
  /** @deprecated Internal. */
  TransportKind as Via,
  /** @deprecated Internal. */
  TransportKind,
} from './links/link.ts';
export type {
  /** @deprecated Internal. */
  MarshallingStats,
} from './marshaller.ts';
export type {
  /** @deprecated Internal. */
  ServerStats,
} from './server/exporter.ts';
