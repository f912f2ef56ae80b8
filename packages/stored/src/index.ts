export { storedMachine } from './stored-machine.ts';
export type {
  StoredCallOptions,
  StoredChange,
  StoredMachine,
  StoredMachineOptions,
  StoredOutcome,
  StoredResult,
  StoredRow,
  StoredRows,
  StoredSendOptions,
} from './types.ts';
