import { setImmediate } from 'node:timers/promises';
import { judgeLinearizable, type Operation } from '@synod/checker/history';
import type { SequentialObject } from '@synod/protocol';
import { bankProblem } from './bank-judge.ts';
import { comparisonProblem } from './comparisons.ts';
import type { OperationInput, OperationOutput, RecordedOperation, TortureHistory } from './history.ts';
import { recordsOfType } from './history.ts';
import { revisionProblem } from './revisions.ts';
import { coverageGaps, judgeTracked, type TrackedCoverage } from './tracked/judge.ts';

/** Bounds of the search for one key, and the time for all keys, in seconds. */
const KEY_BOUNDS = { maxSeconds: 20, maxStates: 1_000_000, explainSeconds: 5 };
const MAX_SECONDS = 300;
/** No further keys are checked after this many violations. */
const MAX_VIOLATIONS = 3;

export interface TortureViolation {
  readonly message: string;
  /** The operations that demonstrate the violation, if any. */
  readonly part: readonly Operation[];
}

export interface TortureJudgement {
  /**
   * `unknown`: no violation was found, but a key's search hit a bound or the run exercised too little to prove
   * anything.
   */
  readonly verdict: 'linearizable' | 'violation' | 'unknown';
  readonly violations: readonly TortureViolation[];
  /** The reasons for `unknown`. */
  readonly undecided: readonly string[];
  readonly keys: number;
  /** Missing for a history of version 1, which has no tracked keys. */
  readonly judged?: TrackedCoverage;
}

export type RegisterInput =
  | { readonly type: 'get' | 'delete'; readonly key: string }
  | { readonly type: 'put'; readonly key: string; readonly value: string }
  | { readonly type: 'cas'; readonly key: string; readonly expected: string | null; readonly value: string }
  | { readonly type: 'cad'; readonly key: string; readonly expected: string | null };

/**
 * The sequential specification of one key, whose state is its value. Conditions compare values here, because
 * revisions depend on the log. `revisionProblem` checks the revisions.
 */
export const kvObject: SequentialObject<string | null, RegisterInput, string> = {
  initial: null,
  apply(state, input) {
    if (input.type === 'get') return [state, state ?? 'absent'];
    if ('expected' in input && input.expected !== state) return [state, 'mismatch'];
    if ('value' in input) return [input.value, state === null ? 'created' : 'replaced'];
    return [null, state === null ? 'absent' : 'deleted'];
  },
  key: ({ key }) => key,
};

function plainInput({ type, key, ...rest }: OperationInput): RegisterInput {
  const { revision: _, ...plain } = rest as { revision?: number };
  return { type, key, ...plain } as RegisterInput;
}

function plainOutput(answer: OperationOutput): string {
  if (answer.type === 'value') return answer.value;
  if (answer.type === 'written') return answer.created ? 'created' : 'replaced';
  return answer.type;
}

/** Converts a recorded operation to the input and output of `kvObject`. */
export const toRegisterOperation = ({
  input,
  output,
  client,
  operation,
  invokedAt,
  returnedAt,
  outcome,
}: RecordedOperation): Operation & { readonly input: RegisterInput } => ({
  ...{ client, operation, invokedAt, outcome, input: plainInput(input) },
  ...(returnedAt !== undefined && { returnedAt }),
  ...(output && { output: plainOutput(output) }),
});

/**
 * Judges a run: the operations on each key, the revisions, the replicas, the bank, the tracked keys,
 * and the problems that were recorded. `progress` gets the number of keys done.
 */
export async function judgeRun(
  history: TortureHistory,
  progress = (_done: number, _of: number) => {},
): Promise<TortureJudgement> {
  const operations = recordsOfType(history, 'operation') as RecordedOperation[];
  const violations: TortureViolation[] = recordsOfType(history, 'problem').map(({ text }) => ({
    message: `${text}.`,
    part: [],
  }));
  for (const message of [comparisonProblem(history), bankProblem(history)])
    if (message) violations.push({ message, part: [] });
  const undecided: string[] = [];
  const keys = new Map<string, RecordedOperation[]>();
  for (const each of operations) {
    const known = keys.get(each.input.key);
    if (known) known.push(each);
    else keys.set(each.input.key, [each]);
  }
  const until = performance.now() + MAX_SECONDS * 1_000;
  let done = 0;
  for (const [key, own] of keys) {
    if (violations.length >= MAX_VIOLATIONS) break;
    if (performance.now() > until) undecided.push(`Key ${key} was not checked, because the others took too long.`);
    else {
      // The revision check gives the clearest messages, but does not find every violation.
      const wrong = revisionProblem(own);
      const verdict = wrong ? undefined : judgeLinearizable(kvObject, own.map(toRegisterOperation), KEY_BOUNDS);
      if (wrong) violations.push(wrong);
      if (verdict?.verdict === 'no') violations.push(verdict);
      if (verdict?.verdict === 'unknown') undecided.push(verdict.why);
    }
    progress(++done, keys.size);
    // Yields to the event loop, for Ctrl-C and the progress line.
    await setImmediate();
  }
  const writes = operations.filter(({ output }) => output?.type === 'written' || output?.type === 'deleted');
  // Each shard counts its own revisions.
  const wrong = violations.length === 0 && !history.header.options.shards && revisionProblem(writes);
  if (wrong) violations.push(wrong);
  const answers =
    operations.filter(({ outcome }) => outcome === 'returned').length + recordsOfType(history, 'audit').length;
  if (answers === 0) undecided.push('No operation has returned, so there is nothing to check.');
  const { problems = [], judged } = history.header.version > 1 ? judgeTracked(history) : {};
  violations.push(...problems.map((message) => ({ message, part: [] })));
  if (judged) undecided.push(...coverageGaps(judged));
  const decided = undecided.length > 0 ? 'unknown' : 'linearizable';
  return {
    verdict: violations.length > 0 ? 'violation' : decided,
    violations,
    undecided,
    keys: keys.size,
    ...(judged && { judged }),
  };
}

/** Downgrades a passing verdict to `unknown` if faults were requested but the completed run injected none. */
export function requireFaults(judgement: TortureJudgement, history: TortureHistory): TortureJudgement {
  const { isComplete, options } = history.header;
  const isUntested = isComplete && options.faults.length > 0 && recordsOfType(history, 'fault').length === 0;
  if (!isUntested || judgement.verdict === 'violation') return judgement;
  return { ...judgement, verdict: 'unknown', undecided: [...judgement.undecided, NO_FAULTS] };
}

export const NO_FAULTS = 'No fault was injected; give the run more time.';
