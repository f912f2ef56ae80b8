// Released names of `synod/statechart/host` that are not public. They keep working for existing programs.

export {
  /** @deprecated Internal. */
  isMadeOfRules,
} from '../live/needs-actor.ts';
export {
  /** @deprecated Internal. */
  defineHidden,
  /** @deprecated Internal. */
  defineHidden as hideIn,
} from '../sender.ts';
export type {
  /** @deprecated Internal. */
  ActorHost,
} from './actor-host.ts';
export {
  /** @deprecated Internal. */
  StorageDecoder,
  /** @deprecated Internal. */
  StorageDecoder as Decoder,
} from './decoder.ts';
export {
  /** @deprecated Internal. */
  StorageEncoder,
  /** @deprecated Internal. */
  StorageEncoder as Encoder,
} from './encoder.ts';
export {
  /** @deprecated Internal. */
  type EventReads,
  /** @deprecated Internal. */
  eventReadsOf,
} from './event-reads.ts';
export {
  /** @deprecated Internal. */
  HostedActor,
} from './hosted-actor.ts';
export {
  /** @deprecated Internal. */
  DELIVER,
  /** @deprecated Internal. */
  hasEffects,
} from './internals.ts';
export {
  /** @deprecated Internal. */
  checkVersions,
  /** @deprecated Internal. */
  leafPathsOf,
  /** @deprecated Use `Migration` of `synod/runtime`. */
  type Migration,
  /** @deprecated Internal. */
  type Versions,
} from './migration.ts';
export {
  /** @deprecated Internal. */
  pureEngineFor,
} from './pure-engine.ts';
export type {
  /** @deprecated Internal. */
  ActorRecord,
} from './record.ts';
export {
  /** @deprecated Internal. */
  type RestoreResult,
  /** @deprecated Internal. */
  type RestoreResult as Restored,
  /** @deprecated Internal. */
  restoreActor,
} from './restore.ts';
export {
  /** @deprecated Internal. */
  type ActorTree,
  /** @deprecated Internal. */
  saveActor,
} from './save.ts';
export type {
  /** @deprecated Internal. */
  HostedTimer,
} from './scheduler.ts';
export type {
  /** @deprecated Internal. */
  StepTransaction,
  /** @deprecated Internal. */
  StepTransaction as Transaction,
} from './transaction.ts';
