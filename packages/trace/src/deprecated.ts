// Released names of `synod/trace` that are not public. They keep working for existing programs.

export {
  /** @deprecated Internal. */
  FILE_LIMITS,
  /** @deprecated Internal. */
  type FileFormat,
  /** @deprecated Internal. */
  type FileLimit,
  /** @deprecated Internal. */
  formatOf,
  /** @deprecated Internal. */
  type JsonFault,
  /** @deprecated Internal. */
  jsonFault,
  /** @deprecated Internal. */
  LineReader,
  /** @deprecated Internal. */
  parseJson,
  /** @deprecated Internal. */
  plainChunks,
} from '@synod/files/internal/text';
export type {
  /** @deprecated Internal. */
  Seen,
} from '@synod/protocol/internal/trace';
export type {
  /** @deprecated Internal. */
  DiagramPainter,
  /** @deprecated Internal. */
  DiagramPainter as Paint,
} from './diagram/canvas.ts';
export type {
  /** @deprecated Internal. */
  DiagramColourRole,
  /** @deprecated Internal. */
  DiagramColourRole as Tone,
} from './diagram/rows.ts';
export type {
  /** @deprecated Internal. */
  TraceDifference,
  /** @deprecated Internal. */
  TraceDifference as Difference,
} from './difference.ts';
export type {
  /** @deprecated Internal. */
  ActorChange,
  /** @deprecated Internal. */
  IncomingEvent,
  /** @deprecated Internal. */
  IncomingEvent as Taken,
} from './recorder.ts';
export {
  /** @deprecated Internal. */
  decodeTraceLine,
} from './trace-line.ts';
