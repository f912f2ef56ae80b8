// Released names of `synod/machines/two-generals` that are not public. They keep working for existing programs.

export {
  /** @deprecated Internal. */
  type Decided,
  /** @deprecated Internal. */
  type GeneralContext,
  /** @deprecated Internal. */
  type GeneralInput,
  /** @deprecated Internal. */
  messengersFor,
  /** @deprecated Internal. */
  messengersFor as meantFor,
} from './machine.ts';
export type {
  /** @deprecated Internal. */
  GeneralEvent,
  /** @deprecated Internal. */
  GeneralMessage,
} from './messages.ts';
export {
  /** @deprecated Internal. */
  type AttackPlan,
  /** @deprecated Internal. */
  type AttackPlan as Plan,
  /** @deprecated Internal. */
  attackConfiguration,
  /** @deprecated Internal. */
  attackConfiguration as night,
} from './verify/specification.ts';
