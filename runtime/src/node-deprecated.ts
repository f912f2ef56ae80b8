// Released names of `synod/runtime` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  LmdbStorage,
} from './storage/lmdb.ts';
export type {
  /** @deprecated Internal. */
  IdentifyOptions,
  /** @deprecated Internal. */
  NodeIdentity,
} from './transport/identify.ts';
