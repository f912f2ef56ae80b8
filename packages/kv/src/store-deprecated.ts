// Released names of `synod/kv/store` that are not public. They keep working for existing programs.

export {
  /** @deprecated Internal. */
  type KvCommand,
  /** @deprecated Internal. */
  type KvResponse,
  /** @deprecated Internal. */
  kvCommand,
  /** @deprecated Internal. */
  kvResponses,
} from './commands.ts';
export {
  /** @deprecated Use `KvEntry` of `synod/kv/client`. */
  type KvEntry,
  /** @deprecated Internal. */
  type KvState,
  /** @deprecated Internal. */
  storedBytes,
} from './state.ts';
export {
  /** @deprecated Internal. */
  kvStore,
  /** @deprecated Internal. */
  touchedBy,
} from './store.ts';
