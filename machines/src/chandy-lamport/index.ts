export { type Account, type BankInput, bank } from './bank.ts';
export type * from './deprecated.ts';
export type { ProcessEvent, RecorderRequest, Transfer } from './messages.ts';
export { type ChandyLamportOptions, chandyLamport } from './recipe.ts';
export { recorder } from './recorder.ts';
export type { RecorderContext, SnapshotRecording } from './rules.ts';
export { specification } from './verify/specification.ts';
