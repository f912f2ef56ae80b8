// Released names of `synod/checker/history` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  KeyAccess,
  /** @deprecated Internal. */
  KeyAccess as Access,
} from './accesses.ts';
export {
  /** @deprecated Internal. */
  CONSISTENCY_LEVELS,
  /** @deprecated Internal. */
  CONSISTENCY_LEVELS as LEVELS,
  /** @deprecated Internal. */
  type ConsistencyLevel,
  /** @deprecated Internal. */
  type ConsistencyLevel as Level,
  /** @deprecated Internal. */
  type ConsistencyOptions,
  /** @deprecated Internal. */
  type ConsistencyVerdicts,
  /** @deprecated Internal. */
  type ConsistencyVerdicts as Consistency,
} from './consistency.ts';
export type {
  /** @deprecated Internal. */
  DrawOptions,
} from './draw.ts';
export type {
  /** @deprecated Internal. */
  EventualOptions,
} from './eventual.ts';
export type {
  /** @deprecated Internal. */
  Linearization,
  /** @deprecated Internal. */
  LinearizationPoint,
  /** @deprecated Internal. */
  LinearizationPoint as Point,
} from './linearize.ts';
export {
  /** @deprecated Internal. */
  describeOperation,
} from './operations.ts';
export type {
  /** @deprecated Internal. */
  SequentialOptions,
} from './sequential.ts';
export type {
  /** @deprecated Internal. */
  SessionGuarantee,
  /** @deprecated Internal. */
  SessionOptions,
} from './session.ts';
export type {
  /** @deprecated Internal. */
  HistoryCheckLimits,
  /** @deprecated Internal. */
  HistoryCheckLimits as Bounds,
} from './verdict.ts';
