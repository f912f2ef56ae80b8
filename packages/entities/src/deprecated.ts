// Released names of `synod/entities` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  MAX_ROW_BYTES,
} from './contract/store.ts';
