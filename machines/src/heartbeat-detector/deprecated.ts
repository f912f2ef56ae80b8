// Released names of `synod/machines/heartbeat-detector` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  DetectorContext,
  /** @deprecated Internal. */
  DetectorInput,
} from './context.ts';
export {
  /** @deprecated Internal. */
  type HeartContext,
  /** @deprecated Internal. */
  type HeartInput,
  /** @deprecated Internal. */
  heartMachine,
} from './heart.ts';
export {
  /** @deprecated Internal. */
  detectorMachine,
} from './machine.ts';
export type {
  /** @deprecated Internal. */
  DetectorMessage,
  /** @deprecated Internal. */
  Heartbeat,
} from './messages.ts';
export type {
  /** @deprecated Internal. */
  DetectorEmitted,
} from './rules.ts';
export {
  /** @deprecated Internal. */
  LATE_MS,
} from './standstill.ts';
