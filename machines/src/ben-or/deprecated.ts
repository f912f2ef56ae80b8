// Released names of `synod/machines/ben-or` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  BenOrContext,
  /** @deprecated Internal. */
  BenOrInput,
  /** @deprecated Internal. */
  Coin,
} from './context.ts';
export {
  /** @deprecated Internal. */
  type BenOrEmitted,
  /** @deprecated Internal. */
  type BenOrEvent,
  /** @deprecated Internal. */
  type BenOrMessage,
  /** @deprecated Internal. */
  BITS,
  /** @deprecated Internal. */
  type Bit,
  /** @deprecated Internal. */
  type Vote,
} from './messages.ts';
export {
  /** @deprecated Internal. */
  consensusCluster,
  /** @deprecated Internal. */
  consensusCluster as consensus,
  /** @deprecated Internal. */
  splitInitialValues,
  /** @deprecated Internal. */
  splitInitialValues as split,
} from './verify/cluster.ts';
export {
  /** @deprecated Internal. */
  deterministicConfiguration,
  /** @deprecated Internal. */
  deterministicConfiguration as deterministic,
} from './verify/model.ts';
export {
  /** @deprecated Internal. */
  decides,
  /** @deprecated Internal. */
  safety,
} from './verify/properties.ts';
