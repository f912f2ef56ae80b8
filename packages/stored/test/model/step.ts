import type { Rules } from './rules.ts';
import {
  ATTEMPTS,
  BACKOFF,
  CLAIM,
  type Row,
  type Run,
  type Scenario,
  type Step,
  type Task,
  TIMER_AT,
} from './world.ts';

export interface Model {
  readonly scenario: Scenario;
  readonly rules: Rules;
}

/** The model of `src/step.ts`: computes the next step of a loaded row. */
export function nextStep(
  { scenario, rules }: Model,
  loaded: Row | null,
  task: Task,
  now: number,
  hadConflict: boolean,
  amendment?: Run,
): Step {
  const timerAt = scenario.hasTimer ? now + TIMER_AT : null;
  const empty: Row = {
    revision: 0,
    steps: [],
    keys: [],
    invocation: 0,
    timerAt,
    run: null,
    wakeAt: null,
  };
  const row = structuredClone(loaded) ?? empty;
  const wasTimerDue = row.timerAt !== null && row.timerAt <= now;
  const firesTimer = wasTimerDue && !amendment && rules.firesTimerBefore(task);
  let name: string | null = null;

  const enter = () => {
    row.invocation++;
    if (scenario.hasPromise) row.run = { invocation: row.invocation, dueAt: now, calls: 0, failures: 0 };
  };

  const isAllowed = ({ name, key, isConditional }: Task & { kind: 'event' }) =>
    !(key && rules.isRepeat(row, key)) &&
    !(isConditional && rules.judgesCondition(hadConflict) && row.steps.includes(name));

  if (!loaded) {
    name = 'create';
    enter();
  } else if (amendment) {
    if (row.run?.invocation === amendment.invocation && row.run.calls === amendment.calls) row.run.isFailed = true;
  } else if (firesTimer) {
    name = 'timer';
    row.timerAt = rules.timerAfterFiring(row);
    enter();
  } else if (task.kind === 'event' && isAllowed(task)) {
    name = task.name;
    if (task.key) row.keys.push(task.key);
    if (name === 'again') enter();
  } else if (task.kind === 'retry' && row.run?.isFailed) {
    row.run = { invocation: row.invocation, dueAt: now, calls: 0, failures: 0 };
  } else if (task.kind === 'result' && row.run && rules.isResultOf(row.run, task.claim)) {
    const { claim, isSuccess } = task;
    const counts = isSuccess || rules.mayFail(row.run, claim);
    if (counts && (isSuccess || claim.failures + 1 >= ATTEMPTS)) {
      name = `${isSuccess ? 'output' : 'error'} of ${claim.invocation} in ${row.invocation}`;
      row.run = rules.runAfterResult(row.run);
    } else if (counts) {
      row.run.failures++;
      row.run.dueAt = now + BACKOFF;
    }
  }
  if (name) row.steps.push(name);

  const claimed = row.run && rules.claimsIn(task) && rules.mayClaim(row.run, now) ? row.run : null;
  if (claimed) {
    claimed.calls++;
    claimed.dueAt = now + CLAIM;
  }
  const dueTimes = rules.dueTimes(row).filter((time) => time !== null);
  row.wakeAt = dueTimes.length > 0 ? Math.min(...dueTimes) : null;
  const hasChanged = JSON.stringify(row) !== JSON.stringify(loaded);
  const step = { row: hasChanged ? row : null, name, claim: claimed && { ...claimed }, wasTimerDue };
  return amendment ? { ...step, amends: true, isOfTask: false } : { ...step, isOfTask: !firesTimer };
}
