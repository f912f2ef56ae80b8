// Released names of `synod/rpc` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Use `ConnectTarget`. */
  ConnectTarget as Target,
} from './client/connect.ts';
