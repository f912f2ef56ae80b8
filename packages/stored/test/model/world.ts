// The state of the model: one row, two processes, a clock, and what an observer has seen. Times are in seconds.
// In a scenario with `isOneProcess`, the two are callers in the same process.
//
// The row's machine has one state, which invokes a promise. The event `again` and the timer enter that state anew, and
// so begin the next invocation. Each transition appends its name to `steps`, and has an action of that name.
// In a scenario with `hasFailingAction`, the action of `again` throws.

export const TIMER_AT = 90;
export const CLAIM = 60;
export const BACKOFF = 10;
export const ATTEMPTS = 2;

export const PROCESSES = ['a', 'b'] as const;
export type ProcessId = (typeof PROCESSES)[number];

/** A promise whose result the machine has not taken. */
export interface Run {
  readonly invocation: number;
  dueAt: number;
  calls: number;
  failures: number;
  /** Set while it waits for `retry`. */
  isFailed?: true;
}

export interface Row {
  revision: number;
  steps: string[];
  keys: string[];
  invocation: number;
  timerAt: number | null;
  run: Run | null;
  wakeAt: number | null;
}

/** A conditional event is sent only if the row does not have its step yet. */
export type Task =
  | { readonly kind: 'create' | 'wake' | 'retry' }
  | { readonly kind: 'event'; readonly name: string; readonly key?: string; readonly isConditional?: true }
  | { readonly kind: 'result'; readonly claim: Run; readonly isSuccess: boolean };

/** The result of computing a step. */
export interface Step {
  /** Null if there is nothing to save. Otherwise it has the revision that was loaded. */
  readonly row: Row | null;
  /** The transition that the machine has taken. */
  readonly name: string | null;
  readonly claim: Run | null;
  /** Whether the step stores the failure of the call's action. */
  readonly amends?: true;
  /** False for a timer or such a failure, which go before the task. */
  readonly isOfTask: boolean;
  /** Whether the timer was due when the row was loaded. */
  readonly wasTimerDue: boolean;
}

export interface Unconfirmed {
  readonly step: Step;
  readonly isWritten: boolean;
  /** Null if its task has ended. */
  readonly task: Task | null;
}

/** The call of a process. A crash loses all of it. */
export interface Call {
  /** The task in progress, and those that wait for it. */
  tasks: Task[];
  /** The step for which `save` was called, and whether that has written it. */
  saving: { readonly step: Step; isWritten: boolean } | null;
  /** The step whose save has thrown or returned false, until the next load. */
  unconfirmed: Unconfirmed | null;
  /** The stored steps whose effects have not begun. */
  stored: Pick<Step, 'name' | 'claim'>[];
  /** The `wakeAt` that the latest of those steps has stored. */
  wakeAt: number | null;
  /** The promises that are running. */
  running: Run[];
  /** The app's request, and the answer that it gets once all effects have ended. */
  readonly request: Task;
  answer: 'open' | 'done' | 'failed';
  /** In one process: whether the step of an earlier request is still open. */
  isBehind: boolean;
  /** The claim of the promise that a failed action has kept from starting, until the row has that failure. */
  amendment?: Run | undefined;
  hasFailedAction?: true;
}

export interface World {
  now: number;
  row: Row | null;
  readonly processes: Record<ProcessId, { call: Call | null; requests: Task[] }>;
  readonly isOneProcess: boolean;
  readonly hasFailingAction: boolean;
  /** In one process: the caller that has the turn, and the one that waits for it. */
  line: ProcessId[];
  /** How many faults may still occur. */
  faults: number;
  /** Only properties read this. Its lists are sorted, so that the order of past moves makes no new state. */
  readonly seen: {
    acknowledged: string[];
    actions: string[];
    /** The invocation of each call of a promise. */
    calls: number[];
    /** The stored claims, except those whose failure is stored. */
    claims: { readonly by: ProcessId; readonly run: Run }[];
    hasCalledDuringClaim: boolean;
    hasOvertakenTimer: boolean;
    hasOvertakenCall: boolean;
    hasOwnConflict: boolean;
    hasDroppedResult: boolean;
    /** The invocation after a failed action, until `retry`, or a fault that keeps the failure from the row. */
    skipped: number | null;
    hasCalledSkipped: boolean;
  };
}

export interface Scenario {
  readonly name: string;
  /** The calls of each process, in order. Besides, an idle process may call `wake` when the row's `wakeAt` is due. */
  readonly requests: Readonly<Record<ProcessId, readonly Task[]>>;
  readonly hasTimer: boolean;
  readonly hasPromise: boolean;
  readonly isOneProcess?: true;
  readonly hasFailingAction?: true;
  readonly faults: number;
  /** The number of distinct states. */
  readonly states: number;
}

export const initialWorld = ({ requests, faults, isOneProcess, hasFailingAction }: Scenario): World => ({
  now: 0,
  row: null,
  processes: { a: { call: null, requests: [...requests.a] }, b: { call: null, requests: [...requests.b] } },
  isOneProcess: !!isOneProcess,
  hasFailingAction: !!hasFailingAction,
  line: [],
  faults,
  seen: {
    acknowledged: [],
    actions: [],
    calls: [],
    claims: [],
    hasCalledDuringClaim: false,
    hasOvertakenTimer: false,
    hasOvertakenCall: false,
    hasOwnConflict: false,
    hasDroppedResult: false,
    skipped: null,
    hasCalledSkipped: false,
  },
});

const CREATE: Task = { kind: 'create' };
const RETRY: Task = { kind: 'retry' };
const AGAIN: Task = { kind: 'event', name: 'again' };
const UNKEYED: Task = { kind: 'event', name: 'unkeyed' };
const KEYED: Task = { kind: 'event', name: 'keyed', key: 'k' };
const ONCE: Task = { kind: 'event', name: 'once', isConditional: true };

export const scenarios: readonly Scenario[] = [
  {
    name: 'events',
    requests: { a: [CREATE, KEYED], b: [CREATE, UNKEYED, KEYED] },
    hasTimer: false,
    hasPromise: false,
    faults: 2,
    states: 1_113,
  },
  {
    name: 'timer',
    requests: { a: [CREATE, KEYED], b: [UNKEYED] },
    hasTimer: true,
    hasPromise: false,
    faults: 1,
    states: 5_330,
  },
  { name: 'promise', requests: { a: [CREATE], b: [] }, hasTimer: false, hasPromise: true, faults: 2, states: 5_817 },
  {
    name: 'invocations',
    requests: { a: [CREATE], b: [AGAIN] },
    hasTimer: false,
    hasPromise: true,
    faults: 1,
    states: 2_874,
  },
  { name: 'all', requests: { a: [CREATE], b: [KEYED] }, hasTimer: true, hasPromise: true, faults: 0, states: 936 },
  {
    name: 'condition',
    requests: { a: [CREATE, ONCE], b: [ONCE] },
    hasTimer: false,
    hasPromise: false,
    faults: 1,
    states: 102,
  },
  {
    name: 'one process',
    requests: { a: [CREATE, KEYED], b: [UNKEYED] },
    hasTimer: false,
    hasPromise: true,
    isOneProcess: true,
    faults: 1,
    states: 1_318,
  },
  {
    name: 'failing action',
    requests: { a: [CREATE, AGAIN, RETRY], b: [] },
    hasTimer: false,
    hasPromise: true,
    hasFailingAction: true,
    faults: 1,
    states: 2_125,
  },
];
