// Released names of `synod/rpc` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Use `ConnectTarget`. */
  PortableTarget as Target,
} from './client/client.ts';
