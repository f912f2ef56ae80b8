// Released names of `synod/machines/chandy-lamport` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  Account,
  /** @deprecated Internal. */
  BankInput,
} from './bank.ts';
export type {
  /** @deprecated Internal. */
  ProcessEvent,
  /** @deprecated Internal. */
  RecorderRequest,
  /** @deprecated Internal. */
  Transfer,
} from './messages.ts';
export type {
  /** @deprecated Use `ChandyLamportOptions`. */
  ChandyLamportOptions as SnapshotOptions,
} from './recipe.ts';
export type {
  /** @deprecated Internal. */
  RecorderContext,
  /** @deprecated Internal. */
  SnapshotRecording,
  /** @deprecated Internal. */
  SnapshotRecording as Recording,
} from './rules.ts';
