// Released names of `synod/machines/phi-accrual` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  PhiContext,
  /** @deprecated Internal. */
  PhiInput,
} from './context.ts';
export {
  /** @deprecated Internal. */
  phiMachine,
} from './machine.ts';
export {
  /** @deprecated Internal. */
  deviationsUntil,
  /** @deprecated Internal. */
  estimateOf,
  /** @deprecated Internal. */
  type IntervalEstimate,
  /** @deprecated Internal. */
  type IntervalEstimate as Estimate,
  /** @deprecated Internal. */
  phiOf,
  /** @deprecated Internal. */
  silenceOf,
  /** @deprecated Internal. */
  type TailDistribution,
  /** @deprecated Internal. */
  type TailDistribution as Tail,
} from './phi.ts';
export type {
  /** @deprecated Internal. */
  PhiEmitted,
} from './rules.ts';
