import { defineHidden } from '../sender.ts';
import { StorageDecoder } from './decoder.ts';
import { StorageEncoder } from './encoder.ts';
import type { RestoreResult } from './restore.ts';
import type { StepTransaction } from './transaction.ts';

/** @deprecated Use `RestoreResult`. */
export type Restored = RestoreResult;

/** @deprecated Use `StepTransaction`. */
export type Transaction = StepTransaction;

/** @deprecated Use `StorageEncoder`. */
export const Encoder = StorageEncoder;
/** @deprecated Use `StorageEncoder`. */
export type Encoder = StorageEncoder;

/** @deprecated Use `StorageDecoder`. */
export const Decoder = StorageDecoder;
/** @deprecated Use `StorageDecoder`. */
export type Decoder = StorageDecoder;

/** @deprecated Use `defineHidden`. */
export const hideIn = defineHidden;
