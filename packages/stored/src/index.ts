export { storedMachine } from './stored-machine.ts';
export type {
  StoredCallOptions,
  StoredChange,
  StoredMachine,
  StoredMachineOptions,
  StoredResult,
  StoredRow,
  StoredRows,
  StoredSendOptions,
} from './types.ts';
