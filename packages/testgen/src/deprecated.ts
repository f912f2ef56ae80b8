// Released names of `synod/testgen` that are not public. They keep working for existing programs.

export {
  /** @deprecated Internal. */
  stringLiteral,
  /** @deprecated Internal. */
  stringLiteral as quoted,
} from '@synod/protocol/internal/values';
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
  loadExport,
  /** @deprecated Internal. */
  loadModule,
  /** @deprecated Internal. */
  type ModuleExports,
  /** @deprecated Internal. */
  type ModuleExports as Exports,
  /** @deprecated Internal. */
  referenceOf,
} from '@synod/simulator/internal';
export {
  /** @deprecated Use `inVirtualTime` of `synod/testgen/play`. */
  inVirtualTime,
} from '@synod/statechart/internal';
export {
  /** @deprecated Internal. */
  describeAppCoverage,
  /** @deprecated Internal. */
  describeAppFailure,
} from './app/describe.ts';
export type {
  /** @deprecated Internal. */
  AppSnapshot,
  /** @deprecated Internal. */
  DeployedMachine,
} from './app/options.ts';
export {
  /** @deprecated Internal. */
  inspectRun,
  /** @deprecated Internal. */
  replayRun,
} from './app/replay.ts';
export type {
  /** @deprecated Internal. */
  AppFailure,
  /** @deprecated Internal. */
  AppRun,
} from './app/result.ts';
export type {
  /** @deprecated Internal. */
  ClusterAction,
  /** @deprecated Internal. */
  ClusterCase,
  /** @deprecated Internal. */
  ClusterExpectation,
  /** @deprecated Use `ClusterStart` of `synod/testgen/play-cluster`. */
  ClusterStart,
  /** @deprecated Use `ClusterStep` of `synod/testgen/play-cluster`. */
  ClusterStep,
  /** @deprecated Internal. */
  ExpectedMessage,
  /** @deprecated Internal. */
  ExpectedMessage as Sent,
  /** @deprecated Internal. */
  GeneratedClusterTest,
} from './cluster/case.ts';
export {
  /** @deprecated Internal. */
  type ClusterUnderTest,
  /** @deprecated Internal. */
  type ClusterUnderTest as Cluster,
  /** @deprecated Use `clusterOf` of `synod/testgen/play-cluster`. */
  clusterOf,
} from './cluster/cluster.ts';
export {
  /** @deprecated Internal. */
  ClusterStepFailed,
} from './cluster/failure.ts';
export {
  /** @deprecated Internal. */
  generateClusterTestsAsync,
} from './cluster/generate.ts';
export type {
  /** @deprecated Internal. */
  ClusterReason,
  /** @deprecated Internal. */
  ClusterTestOptions,
  /** @deprecated Internal. */
  ClusterTestOptions as ClusterOptions,
  /** @deprecated Internal. */
  ExploredModel,
  /** @deprecated Internal. */
  GeneratedCluster,
  /** @deprecated Internal. */
  ModelSelection,
  /** @deprecated Internal. */
  ModelSelection as ModelChoice,
  /** @deprecated Internal. */
  UnreachedTarget,
} from './cluster/generated.ts';
export {
  /** @deprecated Internal. */
  type PlayClusterOptions,
  /** @deprecated Internal. */
  type PlayedCluster,
  /** @deprecated Use `playCluster` of `synod/testgen/play-cluster`. */
  playCluster,
} from './cluster/play.ts';
export {
  /** @deprecated Internal. */
  CLUSTER_TARGET_KINDS,
  /** @deprecated Internal. */
  type ClusterTarget,
  /** @deprecated Internal. */
  type ClusterTargetKind,
} from './cluster/targets.ts';
export type {
  /** @deprecated Internal. */
  ClusterFileOptions,
  /** @deprecated Internal. */
  WrittenCluster,
} from './cluster/write.ts';
export {
  /** @deprecated Internal. */
  stimulusOf,
} from './explore/stimuli.ts';
export type {
  /** @deprecated Use `GeneratedSuite`. */
  GeneratedSuite as Generated,
} from './generate/generate.ts';
export type {
  /** @deprecated Internal. */
  LoadedMachine,
} from './load/machine.ts';
export {
  /** @deprecated Use `loadAdapter` of `synod/testgen/load`. */
  loadAdapter,
} from './load/machine.ts';
export {
  /** @deprecated Use `callFactory` of `synod/testgen/play`. */
  callFactory,
  /** @deprecated Internal. */
  type MachineRecipe,
  /** @deprecated Use `toMachine` of `synod/testgen/play`. */
  toMachine,
} from './load/to-machine.ts';
export {
  /** @deprecated Internal. */
  killedBy,
  /** @deprecated Internal. */
  recordTests,
  /** @deprecated Internal. */
  recordTests as record,
  /** @deprecated Internal. */
  type TestRecording,
  /** @deprecated Internal. */
  type TestRecording as Recording,
} from './mutation/killed.ts';
export {
  /** @deprecated Internal. */
  MUTATION_OPERATORS,
  /** @deprecated Internal. */
  type MutationOperator,
} from './mutation/kinds.ts';
export {
  /** @deprecated Internal. */
  type MachineMutant,
  /** @deprecated Internal. */
  mutantsOf,
} from './mutation/mutants.ts';
export type {
  /** @deprecated Internal. */
  KindScore,
  /** @deprecated Internal. */
  MutationProgress,
  /** @deprecated Internal. */
  SurvivingMutant,
  /** @deprecated Internal. */
  SurvivingMutant as Survivor,
} from './mutation/score.ts';
export type {
  /** @deprecated Internal. */
  PayloadSource,
} from './payloads/create.ts';
export type {
  /** @deprecated Internal. */
  ActorSources,
  /** @deprecated Internal. */
  MachineSchemas,
  /** @deprecated Internal. */
  ValueSource,
  /** @deprecated Internal. */
  ValueSource as Source,
} from './payloads/options.ts';
export type {
  /** @deprecated Internal. */
  MachineTypes,
} from './payloads/types/shape.ts';
export type {
  /** @deprecated Internal. */
  FailingTest,
} from './play/failing.ts';
export {
  /** @deprecated Use `StepFailed` of `synod/testgen/play`. */
  StepFailed,
} from './play/failure.ts';
export type {
  /** @deprecated Use `MachineAdapterOptions` of `synod/testgen/play`. */
  MachineAdapterOptions,
} from './play/machine-adapter.ts';
export {
  /** @deprecated Internal. */
  applyStimulus,
  /** @deprecated Internal. */
  describeStimulus,
  /** @deprecated Use `PlayOptions` of `synod/testgen/play`. */
  type PlayOptions,
  /** @deprecated Internal. */
  type UnnamedTestCase,
  /** @deprecated Internal. */
  type UnnamedTestCase as Played,
} from './play/play.ts';
export {
  /** @deprecated Use `machineOf` of `synod/testgen/play`. */
  machineOf,
} from './play/role.ts';
export {
  /** @deprecated Internal. */
  asXStateEvent,
} from './play/stand-in.ts';
export {
  /** @deprecated Internal. */
  describePropertyExplanation,
} from './properties/explain.ts';
export {
  /** @deprecated Internal. */
  validateProperties,
} from './properties/monitor.ts';
export type {
  /** @deprecated Internal. */
  AlwaysProperty,
  /** @deprecated Internal. */
  EventuallyProperty,
  /** @deprecated Internal. */
  LeadsToProperty,
  /** @deprecated Internal. */
  MachineState,
  /** @deprecated Internal. */
  MachineStepProperty,
  /** @deprecated Internal. */
  MachineViolation,
  /** @deprecated Internal. */
  MachineViolation as Broken,
  /** @deprecated Internal. */
  PropertyExplanation,
  /** @deprecated Internal. */
  SometimesProperty,
} from './properties/property.ts';
export {
  /** @deprecated Internal. */
  casesOf,
  /** @deprecated Internal. */
  type ProtocolCases,
} from './protocols/cases.ts';
export {
  /** @deprecated Internal. */
  describeFailure,
  /** @deprecated Internal. */
  describeSteps,
  /** @deprecated Internal. */
  whyUnknown,
} from './random/describe.ts';
export type {
  /** @deprecated Internal. */
  ExploreControl,
  /** @deprecated Internal. */
  ExploreProgress,
  /** @deprecated Use `ExploreResult`. */
  ExploreResult as Explored,
  /** @deprecated Internal. */
  PropertyFailure,
  /** @deprecated Internal. */
  PropertyFailure as Failure,
} from './random/explored.ts';
export {
  /** @deprecated Internal. */
  type PropertyReplayed,
  /** @deprecated Internal. */
  replayOnSystem,
  /** @deprecated Internal. */
  replayProperty,
} from './random/replay.ts';
export {
  /** @deprecated Internal. */
  defaultAdapterRuns,
} from './random/system-runs.ts';
export {
  /** @deprecated Internal. */
  encodePropertyReplay,
  /** @deprecated Internal. */
  PROPERTY_REPLAY_VERSION,
  /** @deprecated Internal. */
  type PropertyReplay,
  /** @deprecated Internal. */
  parsePropertyReplay,
  /** @deprecated Internal. */
  recordPropertyReplay,
} from './saved/version-1.ts';
export {
  /** @deprecated Internal. */
  writeRegressionTest,
} from './saved/write.ts';
export {
  /** @deprecated Internal. */
  DEFAULT_BOUNDS,
  /** @deprecated Internal. */
  type SearchBounds,
  /** @deprecated Internal. */
  type SearchBounds as Bounds,
} from './search/bounds.ts';
export type {
  /** @deprecated Internal. */
  ThrownError,
  /** @deprecated Internal. */
  ThrownError as Thrown,
} from './search/notes.ts';
export type {
  /** @deprecated Internal. */
  ReasonCode,
  /** @deprecated Internal. */
  UncoveredTarget,
  /** @deprecated Internal. */
  UncoveredTarget as Unreached,
} from './search/reasons.ts';
export type {
  /** @deprecated Internal. */
  SearchEndReason,
  /** @deprecated Internal. */
  SearchEndReason as Ended,
  /** @deprecated Internal. */
  SearchProgress,
} from './search/result.ts';
export type {
  /** @deprecated Internal. */
  AppStep,
} from './steps/app-step.ts';
export type {
  /** @deprecated Internal. */
  AnyAdapter,
  /** @deprecated Use `Implementation` of `synod/testgen/play`. */
  Implementation,
  /** @deprecated Internal. */
  StateAssertion,
} from './steps/implementation.ts';
export type {
  /** @deprecated Internal. */
  ActorKind,
  /** @deprecated Internal. */
  ActorView,
  /** @deprecated Internal. */
  ArmedTimer,
  /** @deprecated Internal. */
  GuardOutcome,
  /** @deprecated Internal. */
  Payloads,
  /** @deprecated Internal. */
  PendingStimulus,
  /** @deprecated Internal. */
  PendingStimulus as Pending,
  /** @deprecated Internal. */
  SubjectState,
  /** @deprecated Internal. */
  SubjectState as World,
  /** @deprecated Internal. */
  SubjectStep,
  /** @deprecated Internal. */
  SubjectStep as Taken,
  /** @deprecated Internal. */
  TestSubject,
  /** @deprecated Internal. */
  TestSubject as Subject,
} from './steps/subject.ts';
export type {
  /** @deprecated Internal. */
  ActorPath,
  /** @deprecated Internal. */
  AnyEvent,
  /** @deprecated Use `Expectation` of `synod/testgen/play`. */
  Expectation,
  /** @deprecated Internal. */
  GuardResults,
  /** @deprecated Use `Stimulus` of `synod/testgen/play`. */
  Stimulus,
  /** @deprecated Use `TestCase` of `synod/testgen/play`. */
  TestCase,
  /** @deprecated Use `TestStep` of `synod/testgen/play`. */
  TestStep,
} from './steps/test-case.ts';
export type {
  /** @deprecated Internal. */
  GeneratedTest,
} from './suite/suite.ts';
export type {
  /** @deprecated Internal. */
  CoverageCount,
} from './targets/target.ts';
export {
  /** @deprecated Internal. */
  COVERAGE_KINDS,
  /** @deprecated Internal. */
  type CoverageTarget,
  /** @deprecated Internal. */
  type CoverageTarget as Target,
  /** @deprecated Internal. */
  DEFAULT_COVERAGE,
} from './targets/target.ts';
export type {
  /** @deprecated Internal. */
  ReachabilityGoal,
  /** @deprecated Internal. */
  ReachabilityGoal as Sometimes,
} from './targets/tracker.ts';
export {
  /** @deprecated Use `withGuards` of `synod/testgen/play`. */
  withGuards,
} from './values/guarded-input.ts';
export {
  /** @deprecated Use `actor` of `synod/testgen/play`. */
  actor,
  /** @deprecated Use `anything` of `synod/testgen/play`. */
  anything,
  /** @deprecated Use `instance` of `synod/testgen/play`. */
  instance,
} from './values/instance.ts';
export {
  /** @deprecated Internal. */
  literal,
  /** @deprecated Internal. */
  type SourceLiteral,
  /** @deprecated Internal. */
  type SourceLiteral as Written,
  /** @deprecated Internal. */
  type UnwritableValue,
  /** @deprecated Internal. */
  type UnwritableValue as Unwritable,
} from './values/literal.ts';
export {
  /** @deprecated Use `returns` of `synod/testgen/play`. */
  returns,
} from './values/returns.ts';
export type {
  /** @deprecated Internal. */
  FileContents,
  /** @deprecated Internal. */
  OmittedTest,
  /** @deprecated Internal. */
  OmittedTest as LeftOut,
} from './write/contents.ts';
export type {
  /** @deprecated Internal. */
  WrittenFile,
} from './write/file.ts';
export type {
  /** @deprecated Internal. */
  MachineImport,
  /** @deprecated Internal. */
  MachineImport as Subjects,
} from './write/options.ts';
export type {
  /** @deprecated Internal. */
  TestRunner,
} from './write/runners.ts';
