import { checkOptions } from '@synod/statechart/internal';
import type { ExportEntitiesOptions, ImportEntitiesOptions, TransferProgress } from './types.ts';

/** A stream that fails before it is used must not end the process. Its first use reports the error. */
const holdErrors = (stream: unknown): unknown => (stream as NodeJS.EventEmitter | undefined)?.on?.('error', () => {});

/**
 * Writes all kinds of entities in a store as they are at one moment, with timers, keys, unsent messages and history.
 * The app may keep running. The output is not redacted. A file is replaced only once the new one is complete.
 * A killed process leaves a draft beside it. If the path is a symbolic link, its target is replaced.
 * @throws SynodError `ENTITY_INVALID`, `ENTITY_UNSUPPORTED`, `FILE_UNWRITABLE`, `SYSTEM_STOPPED`;
 * errors of the store; the reason of `signal`.
 */
export async function exportEntities(options: ExportEntitiesOptions): Promise<TransferProgress> {
  checkOptions('exportEntities', options, 'system store to onProgress signal');
  holdErrors(options.to);
  return (await import('./export.ts')).runExport(options);
}

/**
 * Fills an empty store from an export, whole or not at all. Call it before `entities`.
 * An import into a replicated store founds a new one, and needs space for a second copy of the largest kind.
 * @throws SynodError `ENTITY_EXPORT_INVALID`, `ENTITY_EXPORT_VERSION`, `ENTITY_STORE_NOT_EMPTY`, `ENTITY_UNSUPPORTED`,
 * `FILE_UNREADABLE`; errors of the store; the reason of `signal`.
 */
export async function importEntities(options: ImportEntitiesOptions): Promise<TransferProgress> {
  checkOptions('importEntities', options, 'system store from peers onProgress signal');
  holdErrors(options.from);
  return (await import('./import.ts')).runImport(options);
}
