import type { TraceRecord } from '@synod/protocol';
import { SECRET_PLACEHOLDER } from '@synod/protocol/internal/secrets';
import type { SourcePosition } from '@synod/protocol/internal/trace';
import type { AppRun } from '../model/app/run.ts';

/** What a dev server knows about an app's source files. */
export interface AppSources {
  readonly about: Pick<AppRun, 'root' | 'editor'>;
  /** Maps a position in a served script to its source. Returns it unchanged if the script is unknown. */
  original(position: SourcePosition): SourcePosition;
  /** Lists a file and all that it imports, also indirectly. */
  filesOf(file: string): readonly string[];
  /** Finds the function with this text, if there is exactly one in `file`, or else in the app. */
  find(code: string, file?: string): SourcePosition | undefined;
}

/** Moves an app's record to the node of its tab, and maps its positions to the source files. */
export function placeAppRecord(record: TraceRecord, node: string, sources: AppSources | undefined): TraceRecord {
  const placed: Record<string, unknown> = { ...record, node, clock: { [node]: record.seq } };
  for (const field of ['actor', 'parent', 'from', 'to']) {
    const address = placed[field];
    if (typeof address === 'string') placed[field] = address.replace(/@.*/, `@${node}`);
  }
  if ('id' in record && record.id && !record.type.startsWith('timer.'))
    placed.id = record.id.replace(record.node, node);
  if (sources) {
    const find = (code: string, file?: string) => sources.find(code.split(SECRET_PLACEHOLDER)[0] || code, file);
    if ('sentFrom' in record) placed.sentFrom = sources.original(record.sentFrom);
    if ('thrownAt' in record) placed.thrownAt = sources.original(record.thrownAt);
    if ('exported' in record && record.exported.drawingFiles) {
      const { file, drawingFiles } = record.exported;
      const files = sources.filesOf(file);
      placed.exported = { ...record.exported, drawingFiles: drawingFiles.filter((each) => files.includes(each)) };
    }
    if ('namedActions' in record)
      placed.namedActions = record.namedActions.map(({ name, code }) => ({
        name,
        definedAt: code ? find(code, record.exported?.file) : undefined,
      }));
    if ('guards' in record)
      placed.guards = record.guards.map(({ definedAt, ...guard }) => ({
        ...guard,
        definedAt: definedAt ? sources.original(definedAt) : guard.code && find(guard.code),
      }));
  }
  return placed as unknown as TraceRecord;
}
