// Released names of `synod/simulator` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Use `HistoryEvent` of `synod/checker/history`. */
  HistoryEvent,
} from '@synod/checker/history';
export {
  /** @deprecated Internal. */
  type BundlerFeatures,
  /** @deprecated Internal. */
  type BundlerFeatures as Bundled,
  /** @deprecated Internal. */
  bundlerFeatures,
  /** @deprecated Internal. */
  bundlerFeatures as bundled,
  /** @deprecated Internal. */
  type ExportReference,
  /** @deprecated Internal. */
  type ExportReference as Reference,
  /** @deprecated Internal. */
  exportOf,
  /** @deprecated Internal. */
  loadExport,
  /** @deprecated Internal. */
  loadModule,
  /** @deprecated Internal. */
  type ModuleExports,
  /** @deprecated Internal. */
  type ModuleExports as Exports,
  /** @deprecated Internal. */
  referenceOf,
} from '@synod/files/internal/modules';
export type {
  /** @deprecated Internal. */
  AsTestOptions,
} from './as-test.ts';
export {
  /** @deprecated Internal. */
  type Coverage,
  /** @deprecated Internal. */
  mergeCoverage,
  /** @deprecated Internal. */
  type RoleCoverage,
  /** @deprecated Use `whyNothingChecked`. */
  whyNothingChecked as uncheckedIn,
} from './coverage.ts';
export type {
  /** @deprecated Internal. */
  DiskOptions,
} from './disk.ts';
export {
  /** @deprecated Internal. */
  BUSIEST,
  /** @deprecated Internal. */
  describeFault,
  /** @deprecated Internal. */
  FAULT_NAMES,
  /** @deprecated Internal. */
  type FaultName,
  /** @deprecated Internal. */
  type PartitionShape,
  /** @deprecated Internal. */
  parseSchedule,
} from './faults.ts';
export {
  /** @deprecated Internal. */
  type ChoiceKind,
  /** @deprecated Internal. */
  DEFAULT_CHOICE_ID,
  /** @deprecated Internal. */
  DEFAULT_CHOICE_ID as NEXT,
  /** @deprecated Internal. */
  type SimulationChoice,
} from './fork/choices.ts';
export type {
  /** @deprecated Internal. */
  Deviation,
  /** @deprecated Internal. */
  StopPoint,
  /** @deprecated Internal. */
  StopPoint as Halt,
} from './fork/controller.ts';
export {
  /** @deprecated Internal. */
  type StoppedRun,
  /** @deprecated Internal. */
  type StoppedRun as Held,
  /** @deprecated Internal. */
  turnAt,
} from './fork/until.ts';
export {
  /** @deprecated Internal. */
  type FaultIntensities,
  /** @deprecated Internal. */
  type FaultIntensities as Faults,
  /** @deprecated Internal. */
  INTENSITIES,
  /** @deprecated Internal. */
  type Intensity,
  /** @deprecated Internal. */
  parseFaults,
} from './intensities.ts';
export type {
  /** @deprecated Internal. */
  Latency,
  /** @deprecated Internal. */
  LinkOptions,
} from './link.ts';
export {
  /** @deprecated Internal. */
  fingerprintOf,
} from './load/fingerprint.ts';
export {
  /** @deprecated Internal. */
  loadSpecification,
  /** @deprecated Internal. */
  type SpecificationReference,
} from './load/specification.ts';
export {
  /** @deprecated Internal. */
  drawSchedule,
  /** @deprecated Internal. */
  type NemesisOptions,
} from './nemesis.ts';
export type {
  /** @deprecated Internal. */
  NetworkOptions,
} from './network.ts';
export {
  /** @deprecated Internal. */
  configurationOf,
  /** @deprecated Internal. */
  simulationOf,
} from './options.ts';
export {
  /** @deprecated Internal. */
  optionsOfReplay,
  /** @deprecated Internal. */
  REPLAY_VERSION,
  /** @deprecated Internal. */
  type ReplayResult,
  /** @deprecated Internal. */
  type ReplayResult as Replayed,
} from './replay.ts';
export {
  /** @deprecated Internal. */
  type FailingSeed,
  /** @deprecated Internal. */
  parseSeeds,
  /** @deprecated Internal. */
  runSeeds,
  /** @deprecated Internal. */
  type SeedRange,
  /** @deprecated Internal. */
  type SeedsResult,
} from './seeds.ts';
export type {
  /** @deprecated Internal. */
  ShrinkOptions,
  /** @deprecated Internal. */
  ShrinkResult,
  /** @deprecated Internal. */
  ShrinkResult as Shrunk,
  /** @deprecated Internal. */
  ShrinkSize,
} from './shrink.ts';
export {
  /** @deprecated Internal. */
  type SwarmProgress,
  /** @deprecated Internal. */
  swarmBy,
} from './swarm.ts';
export type {
  /** @deprecated Internal. */
  ViolationKind,
} from './violation.ts';
