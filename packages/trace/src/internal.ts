// For Synod's other packages. This entry is not published.

export { FILE_LIMITS, type FileLimit, formatOf, LineReader, parseJson } from '@synod/files/internal/text';
export type { DiagramColourRole } from './diagram/rows.ts';
export { spaceTimeAround } from './diagram/space-time.ts';
export type { TraceDifference } from './difference.ts';
export type { ActorChange } from './recorder.ts';
export { decodeTraceLine, isCutLine } from './trace-line.ts';
