// For Synod's other packages. This entry is not published.

export { bundlerFeatures, loadExport, loadModule, type ModuleExports, referenceOf } from '@synod/simulator/internal';
export { INVENTED_RESULT_NOTE } from './app/guesses/invented-results.ts';
export { App } from './app/model/app.ts';
export { findingName } from './app/model/finding-names.ts';
export type { AppSnapshot } from './app/model/options.ts';
export { APP_OPTIONS } from './app/model/options.ts';
export type { AppFailure, AppRun } from './app/model/result.ts';
export { type AppState, type AppTransition, actorsIn } from './app/model/state.ts';
export { adviceOnGaps } from './app/report/accepted-gaps.ts';
export { closedGuardsOf } from './app/report/closed-guards.ts';
export { adviceOnFindings } from './app/report/findings.ts';
export { BUILT_IN_RULES, propertyNamesOf, RULE_NOT_NEEDED } from './app/report/summary.ts';
export { followSteps, withTimes } from './app/search/confirm.ts';
export {
  contextsOf,
  countBrokenRules,
  countReached,
  describeAppFailure,
  describeAssumption,
  describeReach,
  describeRule,
  describeStory,
  describeUnreached,
  differingFields,
  isPartialSearch,
  titleOfFinding,
} from './app/search/describe.ts';
export { withPromiseStarts } from './app/search/promise-starts.ts';
export { DEFAULT_RUN_LENGTH } from './app/search/random-runs.ts';
export { chosenInput } from './app/solve/sampled.ts';
export { allChoices } from './app/steps/choices.ts';
export { effectNotesOf } from './app/steps/effects.ts';
export { whyKeptBack } from './app/steps/only-after.ts';
export { playableSteps } from './app/steps/playable.ts';
export {
  casesKeyOf,
  nameOfActor,
  PAYLOAD_FIELDS,
  payloadOfStep,
  type StepPayload,
  titleOfActor,
} from './app/steps/step-payload.ts';
export { startApp, takeAppStep } from './app/steps/transition.ts';
export type { BehaviourChange } from './changes/change.ts';
export { compareWithFile, type FileComparison } from './changes/compare.ts';
export { type BehaviourRecord, decodeRecord, fallenCoverage, recordOf } from './changes/record.ts';
export { searchApp } from './check/check.ts';
export type { ClusterStart, ClusterStep } from './cluster/case.ts';
export { clusterOf } from './cluster/cluster.ts';
export { generateClusterTestsAsync } from './cluster/generate.ts';
export type { ClusterTestOptions, ExploredModel, GeneratedCluster, ModelSelection } from './cluster/generated.ts';
export { playCluster } from './cluster/play.ts';
export type { WrittenCluster } from './cluster/write.ts';
export { describeClientCoverage, describeRace, labelOfOperation } from './concurrent/describe.ts';
export { StepTimer } from './conformance/step-timer.ts';
export { recordModelRun } from './conformance/suite.ts';
export { mismatchOf } from './conformance/system.ts';
export { startNotes } from './explore/starting-point.ts';
export { stimulusOf } from './explore/stimuli.ts';
export { type Blame, blameOf } from './findings/blame.ts';
export { type AppFindings, searchLoadedMachine } from './findings/findings.ts';
export { namedParts, partNamedIn, STUCK } from './findings/place.ts';
export { inspectRun, replayRun } from './findings/replay.ts';
export { isFindingName, ruleOfDoubt } from './findings/replay-finding.ts';
export { strictFailureOf } from './findings/strict.ts';
export { goalsOfProperties } from './generate/goals.ts';
export { inventedCasesOf } from './generate/invented.ts';
export { type ChartPart, ChartSource } from './load/chart-source.ts';
export { type FoundMachine, findMachines, type ProjectMachines } from './load/project/find.ts';
export { readSourceFiles } from './load/project/source-files.ts';
export type { MachineRecipe } from './load/to-machine.ts';
export { killedBy, recordTests } from './mutation/killed.ts';
export { mutantsOf } from './mutation/mutants.ts';
export type { SurvivingMutant } from './mutation/score.ts';
export { type PayloadSource, payloadsThatThrow, spaceOfSlot } from './payloads/create.ts';
export { withoutType } from './payloads/events.ts';
export { PAYLOAD_OPTIONS, rejectUnknownPayloads } from './payloads/options.ts';
export { MAX_SAMPLE_LISTS } from './payloads/slot.ts';
export { metaTestNotes, statePathsOf } from './play/assertions.ts';
export type { FailingTest } from './play/failing.ts';
export { StepFailed } from './play/failure.ts';
export { describeStimulus } from './play/play.ts';
export { differsOnlyInComments } from './previous/file.ts';
export { MACHINE_ERRORS, NO_ERRORS } from './properties/errors.ts';
export { describePropertyExplanation, stateBefore } from './properties/explain.ts';
export { validateProperties } from './properties/monitor.ts';
export { casesOf } from './protocols/cases.ts';
export { describeDoubts, describeFailure, describeSteps, whyUnknown } from './random/describe.ts';
export type { ExploreProgress, PropertyFailure } from './random/explored.ts';
export { type JudgedError, withGuesses } from './random/guesses.ts';
export {
  inspectPropertyRun,
  type PropertyReplayed,
  type PropertyRun,
  replayOnSystem,
  replayProperty,
} from './random/replay.ts';
export { simulationBeside, withSimulated } from './random/simulated.ts';
export { defaultAdapterRuns } from './random/system-runs.ts';
export type { RouteTarget } from './route/arrivals.ts';
export { type Route, RouteSearch } from './route/route-search.ts';
export { withChildren } from './saved/children.ts';
export { encodeSavedRun, parseSavedRun, type SavedRun, savedRunOf } from './saved/file.ts';
export { credentialsOfRun, shownAppRun, valuesOfState } from './saved/run-secrets.ts';
export { writeFindingTest, writeRegressionTest, writeSystemTest } from './saved/write.ts';
export { DEFAULT_BOUNDS, DEFAULT_SEARCH_WORK } from './search/bounds.ts';
export type { UncoveredTarget } from './search/reasons.ts';
export type { AppStep } from './steps/app-step.ts';
export type { AnyAdapter } from './steps/implementation.ts';
export type { FailedRace } from './steps/race.ts';
export { secretsOfRun, shownRun } from './steps/shown-run.ts';
export { stimulusOfStep } from './steps/step.ts';
export type { ActorView, Payloads, SubjectState, TestSubject } from './steps/subject.ts';
export type { AnyEvent, Stimulus, TestCase } from './steps/test-case.ts';
export { describeStep, type OutsideStep, STEP_VERBS } from './steps/words.ts';
export { actionTitle } from './summary/actions.ts';
export { actorTitle, withoutInternalIds } from './targets/titles.ts';
export type { ReachabilityGoal } from './targets/tracker.ts';
export { CaseCredentials, remarksOnSecrets, withCaseSecrets } from './values/case-credentials.ts';
export { decodeReplayValue, encodeReplayValue } from './values/encode.ts';
export { splitInput } from './values/guarded-input.ts';
export { distinctByValue, structuralKey } from './values/identity.ts';
export { displayValue, displayValueOnOneLine, literal } from './values/literal.ts';
export { memoizeWeak } from './values/memoize.ts';
export { realTime } from './values/real-time.ts';
export { withActorPaths } from './values/refs.ts';
export { eventDescriptorsOf } from './world/unhandled.ts';
export { workObserver } from './world/work.ts';
export type { WrittenFile } from './write/file.ts';
export { credentialsOfSuite } from './write/file.ts';
export type { ExportedOptions, MachineImport } from './write/options.ts';
export type { TestRunner } from './write/runners.ts';
