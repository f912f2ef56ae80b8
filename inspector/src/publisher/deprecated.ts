// Released names of `synod/inspector/publisher` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  TraceSource,
  /** @deprecated Internal. */
  TraceSource as Traced,
} from './connection.ts';
