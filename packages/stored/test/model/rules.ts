import type { Call, Row, Run, Step, Task, Unconfirmed } from './world.ts';

/** The decisions of the loop that its guarantees rest on. A mutant replaces one. */
export const rules = {
  maySave: (stored: Row | null, next: Row): boolean => (stored?.revision ?? 0) === next.revision,
  isRepeat: (row: Row, key: string): boolean => row.keys.includes(key),
  firesTimerBefore: (_: Task): boolean => true,
  timerAfterFiring: (_: Row): number | null => null,
  isResultOf: (run: Run, claim: Run): boolean => run.invocation === claim.invocation,
  runAfterResult: (_: Run): Run | null => null,
  /** Only the latest call may fail, because a later one could still succeed. */
  mayFail: (run: Run, claim: Run): boolean => run.calls === claim.calls,
  mayClaim: (run: Run, now: number): boolean => !run.isFailed && run.dueAt <= now,
  mayCall: (claim: Run, now: number): boolean => now < claim.dueAt,
  dueTimes: ({ timerAt, run }: Row): (number | null)[] => [timerAt, run && !run.isFailed ? run.dueAt : null],
  actionsBeforeSave: (_: Step): string[] => [],
  storedAfterEffects: (_: Call): Call['stored'] => [],
  /** A save that throws may have written the row. Only that of a result is repeated, after the call's other tasks. */
  afterFailedSave: ({ kind }: Task): 'failed' | 'done' | 'repeat' | 'later' => (kind === 'result' ? 'later' : 'failed'),
  /** The real row tells this by the mark of the write. */
  isOwnWrite: ({ isWritten }: Unconfirmed, _: Row | null): boolean => isWritten,
  judgesCondition: (_hadConflict: boolean): boolean => true,
  waitsForTurn: (_: Task): boolean => true,
  keepsTurn: ({ tasks }: Call): boolean => tasks.length > 0,
  claimsIn: (_: Task): boolean => true,
  callsAfterFailure: (): boolean => false,
  storesFailure: (): boolean => true,
  answerAfterFailure: (): Call['answer'] => 'failed',
};

export type Rules = typeof rules;

/** Each mistake, with the property that it must violate in a scenario. */
export const mutants: readonly { name: string; scenario: string; violates: string; rules: Partial<Rules> }[] = [
  { name: 'save ignores the revision', scenario: 'events', violates: 'No Lost Event', rules: { maySave: () => true } },
  {
    name: 'a save that throws is acknowledged',
    scenario: 'events',
    violates: 'No Lost Event',
    rules: { afterFailedSave: () => 'done' },
  },
  {
    name: 'a save that throws counts as a conflict',
    scenario: 'events',
    violates: 'Event Once',
    rules: { afterFailedSave: () => 'repeat', isOwnWrite: () => false },
  },
  {
    name: 'a call does not know its own write',
    scenario: 'events',
    violates: 'Event Once',
    rules: { isOwnWrite: () => false },
  },
  {
    name: 'a call takes any newer revision for its own write',
    scenario: 'events',
    violates: 'No Lost Event',
    rules: { isOwnWrite: ({ step }, row) => (row?.revision ?? 0) > (step.row?.revision ?? 0) },
  },
  {
    name: 'a condition is judged only once',
    scenario: 'condition',
    violates: 'Event Once',
    rules: { judgesCondition: (hadConflict) => !hadConflict },
  },
  {
    name: 'the save of a result is tried only once',
    scenario: 'promise',
    violates: 'No Lost Result',
    rules: { afterFailedSave: () => 'failed' },
  },
  {
    name: 'the calls of a process do not wait',
    scenario: 'one process',
    violates: 'Call Order',
    rules: { waitsForTurn: () => false },
  },
  {
    name: 'results do not wait for their turn',
    scenario: 'one process',
    violates: 'No Own Conflict',
    rules: { waitsForTurn: ({ kind }) => kind !== 'result' },
  },
  {
    name: 'a call keeps its turn while its promise runs',
    scenario: 'one process',
    violates: 'Turn Without Promise',
    rules: { keepsTurn: ({ tasks, running }) => tasks.length + running.length > 0 },
  },
  {
    name: 'the effects go on after an action has thrown',
    scenario: 'failing action',
    violates: 'No Call After Failure',
    rules: { callsAfterFailure: () => true },
  },
  {
    name: 'the failure of an action is not stored',
    scenario: 'failing action',
    violates: 'No Call After Failure',
    rules: { storesFailure: () => false },
  },
  {
    name: 'a call succeeds although its action has thrown',
    scenario: 'failing action',
    violates: 'Failure Told',
    rules: { answerAfterFailure: () => 'done' },
  },
  { name: 'keys are forgotten', scenario: 'events', violates: 'Event Once', rules: { isRepeat: () => false } },
  {
    name: 'actions run before the save',
    scenario: 'events',
    violates: 'Action After Save',
    rules: { actionsBeforeSave: ({ name }) => (name ? [name] : []) },
  },
  {
    name: 'a call keeps the steps whose effects have run',
    scenario: 'promise',
    violates: 'Action At Most Once',
    rules: { storedAfterEffects: ({ stored }) => stored },
  },
  {
    name: 'only wake fires timers',
    scenario: 'timer',
    violates: 'Timer First',
    rules: { firesTimerBefore: ({ kind }) => kind === 'wake' },
  },
  {
    name: 'a fired timer stays in the row',
    scenario: 'timer',
    violates: 'Timer Once',
    rules: { timerAfterFiring: ({ timerAt }) => timerAt },
  },
  {
    name: 'a result goes to any invocation',
    scenario: 'invocations',
    violates: 'Own Result',
    rules: { isResultOf: () => true },
  },
  {
    name: 'a run outlasts its result',
    scenario: 'promise',
    violates: 'Result At Most Once',
    rules: { runAfterResult: (run) => run },
  },
  { name: 'claims are ignored', scenario: 'all', violates: 'Exclusive Claim', rules: { mayClaim: () => true } },
  {
    name: 'the failure of an earlier call ends the latest claim',
    scenario: 'promise',
    violates: 'Exclusive Claim',
    rules: { mayFail: () => true },
  },
  {
    name: 'a process calls after its claim has ended',
    scenario: 'promise',
    violates: 'Exclusive Claim',
    rules: { mayCall: () => true },
  },
  {
    name: 'wakeAt leaves out promises',
    scenario: 'promise',
    violates: 'Work Has wakeAt',
    rules: { dueTimes: ({ timerAt }) => [timerAt] },
  },
  {
    name: 'wake claims nothing',
    scenario: 'promise',
    violates: 'Work Finishes',
    rules: { claimsIn: ({ kind }) => kind !== 'wake' },
  },
];
