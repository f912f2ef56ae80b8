export { inVirtualTime } from '@synod/protocol';
export {
  type BundlerFeatures,
  bundlerFeatures,
  type ExportReference,
  loadExport,
  loadModule,
  type ModuleExports,
  referenceOf,
} from '@synod/simulator';
export { checkMachine, searchMachine } from './app/check.ts';
export { describeAppCoverage, describeAppFailure } from './app/describe.ts';
export type { AppOptions, AppProperty, AppSnapshot, DeployedMachine, PromiseFake } from './app/options.ts';
export { checkRun, inspectRun, replayRun } from './app/replay.ts';
export type { AppFailure, AppResult, AppRun } from './app/result.ts';
export type { AppStep } from './app/step.ts';
export { writeRegressionTest } from './app/write.ts';
export type {
  ClusterAction,
  ClusterCase,
  ClusterExpectation,
  ClusterStart,
  ClusterStep,
  ExpectedMessage,
  GeneratedClusterTest,
} from './cluster/case.ts';
export { type ClusterUnderTest, clusterOf } from './cluster/cluster.ts';
export { ClusterStepFailed } from './cluster/failure.ts';
export { generateClusterTests, generateClusterTestsAsync } from './cluster/generate.ts';
export type {
  ClusterReason,
  ClusterTestOptions,
  ExploredModel,
  GeneratedCluster,
  ModelSelection,
  UnreachedTarget,
} from './cluster/generated.ts';
export { type PlayClusterOptions, type PlayedCluster, playCluster } from './cluster/play.ts';
export { CLUSTER_TARGET_KINDS, type ClusterTarget, type ClusterTargetKind } from './cluster/targets.ts';
export { type ClusterFileOptions, type WrittenCluster, writeClusterTests } from './cluster/write.ts';
export { defaultAdapterRuns } from './conformance/explore.ts';
export { replayOnSystem } from './conformance/replay.ts';
export * from './deprecated.ts';
export {
  type GeneratedSuite,
  type GenerateOptions,
  generateTests,
  generateTestsAsync,
} from './generate.ts';
export type { CoverageCount } from './generated.ts';
export type { Adapter, AnyAdapter, AssertionAdapter, Implementation, StateAssertion } from './implementation.ts';
export { installDom, type LoadedMachine, loadAdapter, loadMachine } from './load/machine.ts';
export { callFactory, type MachineRecipe, toMachine } from './load/to-machine.ts';
export { killedBy, recordTests, type TestRecording } from './mutation/killed.ts';
export { CHART_OPERATORS, MUTATION_OPERATORS, type MutationOperator } from './mutation/kinds.ts';
export { type MachineMutant, mutantsOf } from './mutation/mutants.ts';
export {
  type KindScore,
  type MutationOptions,
  type MutationProgress,
  type MutationReport,
  mutationScore,
  type SurvivingMutant,
} from './mutation/score.ts';
export { createPayloads, type PayloadSource } from './payloads/create.ts';
export type { ActorSources, MachineSchemas, PayloadOptions, ValueSource } from './payloads/options.ts';
export { loadTypes } from './payloads/types/machine.ts';
export type { MachineTypes } from './payloads/types/shape.ts';
export { type FailingTest, failingTests } from './play/failing.ts';
export { StepFailed } from './play/failure.ts';
export { type MachineAdapterOptions, machineAdapter } from './play/machine-adapter.ts';
export { applyStimulus, describeStimulus, type PlayOptions, play, type UnnamedTestCase } from './play/play.ts';
export { asXStateEvent } from './play/stand-in.ts';
export { describeFailure, describeSteps, whyUnknown } from './property/describe.ts';
export { describePropertyExplanation } from './property/explain.ts';
export { explore } from './property/explore.ts';
export type {
  ExploreControl,
  ExploreOptions,
  ExploreProgress,
  ExploreResult,
  PropertyFailure,
} from './property/explored.ts';
export { validateProperties } from './property/monitor.ts';
export type {
  AlwaysProperty,
  EventuallyProperty,
  LeadsToProperty,
  MachineProperty,
  MachineState,
  MachineStepProperty,
  MachineViolation,
  PropertyExplanation,
  SometimesProperty,
} from './property/property.ts';
export { propertyTest } from './property/property-test.ts';
export {
  encodePropertyReplay,
  PROPERTY_REPLAY_VERSION,
  type PropertyReplay,
  type PropertyReplayed,
  parsePropertyReplay,
  recordPropertyReplay,
  replayProperty,
} from './property/replay.ts';
export { casesOf, type ProtocolCases } from './protocols/cases.ts';
export { machineOf } from './protocols/role.ts';
export { DEFAULT_BOUNDS, type SearchBounds } from './search/bounds.ts';
export type { ThrownError } from './search/notes.ts';
export type { ReasonCode, UncoveredTarget } from './search/reasons.ts';
export type { SearchEndReason, SearchProgress } from './search/search.ts';
export { stimulusOf } from './search/stimuli.ts';
export type {
  ActorKind,
  ActorView,
  ArmedTimer,
  GuardOutcome,
  Payloads,
  PendingStimulus,
  SubjectState,
  SubjectStep,
  TestSubject,
} from './subject.ts';
export type { GeneratedTest } from './suite/suite.ts';
export {
  ADAPTER_COVERAGE,
  COVERAGE_KINDS,
  type CoverageKind,
  type CoverageTarget,
  DEFAULT_COVERAGE,
  type Target,
} from './targets/target.ts';
export type { ReachabilityGoal } from './targets/tracker.ts';
export type { ActorPath, AnyEvent, Expectation, GuardResults, Stimulus, TestCase, TestStep } from './test-case.ts';
export { checkUpgrade, type UpgradeOptions, type UpgradeReport } from './upgrade.ts';
export { withGuards } from './world/guarded-input.ts';
export { createSubject } from './world/subject.ts';
export type { FileContents, OmittedTest } from './write/contents.ts';
export {
  type WrittenFile,
  writeTests,
} from './write/file.ts';
export { actor, anything, instance } from './write/instance.ts';
export { literal, type SourceLiteral, stringLiteral, type UnwritableValue } from './write/literal.ts';
export type { FileOptions, MachineImport } from './write/options.ts';
export { returns } from './write/returns.ts';
export type { TestRunner } from './write/runners.ts';
