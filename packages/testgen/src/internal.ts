// For Synod's other packages. This entry is not published.

export { bundlerFeatures, loadExport, loadModule, type ModuleExports, referenceOf } from '@synod/simulator/internal';
export { describeAppCoverage, describeAppFailure } from './app/describe.ts';
export type { AppSnapshot } from './app/options.ts';
export { inspectRun, replayRun } from './app/replay.ts';
export type { AppFailure, AppRun } from './app/result.ts';
export { writeRegressionTest } from './app/write.ts';
export type { ClusterStart, ClusterStep } from './cluster/case.ts';
export { clusterOf } from './cluster/cluster.ts';
export { generateClusterTestsAsync } from './cluster/generate.ts';
export type { ClusterTestOptions, ExploredModel, GeneratedCluster, ModelSelection } from './cluster/generated.ts';
export { playCluster } from './cluster/play.ts';
export type { WrittenCluster } from './cluster/write.ts';
export { defaultAdapterRuns } from './conformance/explore.ts';
export { replayOnSystem } from './conformance/replay.ts';
export type { AnyAdapter } from './implementation.ts';
export { killedBy, recordTests } from './mutation/killed.ts';
export { mutantsOf } from './mutation/mutants.ts';
export type { SurvivingMutant } from './mutation/score.ts';
export type { PayloadSource } from './payloads/create.ts';
export type { FailingTest } from './play/failing.ts';
export { StepFailed } from './play/failure.ts';
export { applyStimulus, describeStimulus } from './play/play.ts';
export { asXStateEvent } from './play/stand-in.ts';
export { describeFailure, describeSteps, whyUnknown } from './property/describe.ts';
export { describePropertyExplanation } from './property/explain.ts';
export type { ExploreProgress, PropertyFailure } from './property/explored.ts';
export { validateProperties } from './property/monitor.ts';
export type { PropertyExplanation } from './property/property.ts';
export {
  encodePropertyReplay,
  type PropertyReplay,
  type PropertyReplayed,
  parsePropertyReplay,
  recordPropertyReplay,
  replayProperty,
} from './property/replay.ts';
export { casesOf } from './protocols/cases.ts';
export { DEFAULT_BOUNDS } from './search/bounds.ts';
export type { UncoveredTarget } from './search/reasons.ts';
export { stimulusOf } from './search/stimuli.ts';
export type { ActorView, Payloads, SubjectState, TestSubject } from './subject.ts';
export type { ReachabilityGoal } from './targets/tracker.ts';
export type { AnyEvent, Stimulus, TestCase } from './test-case.ts';
export type { WrittenFile } from './write/file.ts';
export { literal } from './write/literal.ts';
export type { MachineImport } from './write/options.ts';
export type { TestRunner } from './write/runners.ts';
