// Released names of `synod/validator/log` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  InferBounds,
} from './candidates.ts';
export type {
  /** @deprecated Internal. */
  InferredEvent,
  /** @deprecated Internal. */
  InferredEvent as Inferred,
  /** @deprecated Internal. */
  LogMisfit,
} from './log-validator.ts';
export {
  /** @deprecated Internal. */
  type DataMapping,
  /** @deprecated Internal. */
  type RuleUse,
  /** @deprecated Use `rejectUnfilledPlaceholders`. */
  rejectUnfilledPlaceholders as refuseUnfilled,
} from './mapping.ts';
export type {
  /** @deprecated Internal. */
  Observation,
} from './observation.ts';
