export {
  FILE_LIMITS,
  type FileFormat,
  type FileLimit,
  formatOf,
  type JsonFault,
  jsonFault,
  LineReader,
  linesOf,
  parseJson,
  plainChunks,
} from '@synod/files/text';
export type { Seen } from '@synod/protocol';
export type * from './deprecated.ts';
export type { DiagramPainter } from './diagram/canvas.ts';
export type { DiagramColourRole } from './diagram/rows.ts';
export { type SpaceTimeOptions, spaceTime } from './diagram/space-time.ts';
export { behaviourOf, firstDifference, type TraceDifference } from './difference.ts';
export { type ActorChange, type IncomingEvent, Recorder } from './recorder.ts';
export { decodeTraceLine } from './trace-line.ts';
