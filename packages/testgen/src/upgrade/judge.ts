import { redactValue } from '@synod/protocol/internal/secrets';
import { truncateText } from '@synod/protocol/internal/trace';
import { canonical, firstDifference, isPlain } from '@synod/protocol/internal/values';
import { type ActorRecord, StorageDecoder } from '@synod/statechart/internal/host';
import { displayValueOnOneLine } from '../values/literal.ts';
import { migrated, type RepeatedStep, repeatStep, type StepToRepeat } from './repeat.ts';
import type { Release } from './restore.ts';
import { examinesFields, isRedacted, redactedNamesIn, withNumberedSecrets, withoutNumberedSecrets } from './secrets.ts';

/** `cause` is equal for similar steps, and `detail` has the values of one. */
export interface StepVerdict {
  readonly kind: 'same' | 'different' | 'unchecked';
  readonly cause: string;
  readonly detail?: string;
}

const unchecked = (cause: string): StepVerdict => ({ kind: 'unchecked', cause });
const SAME: StepVerdict = { kind: 'same', cause: '' };
const REDACTED = unchecked('depends on a redacted value');
const OUTSIDE = unchecked('depends on something outside the machine');
const AMBIENT = unchecked('depends on the time or on random numbers');

/** Decides whether a new release takes a recorded step in the same way. */
export function judgeStep(old: Release, next: Release, given: StepToRepeat): StepVerdict {
  const { before, step } = given;
  if (step.isCut || (step.kind !== 'created' && !(before && step.event))) return unchecked('was not recorded in full');
  const taken = repeatStep(next, given, 0);
  if (!taken) return unchecked('starts in a snapshot that does not restore');
  if (taken.isAmbient) return AMBIENT;
  const secrets = redactedNamesIn(given);
  if (secrets.size > 0 && examinesFields(next, taken, secrets)) return REDACTED;
  const verdict = compare(next, given, taken, 0);
  if (secrets.size > 0 && !onlyCarriesSecrets(old, next, given, taken, verdict))
    return isSameActor(repeatStep(next, given, 0)?.actor, taken.actor) ? REDACTED : OUTSIDE;
  for (const variant of taken.restoresAmbient ? [-1, 1] : []) {
    const other = repeatStep(next, given, variant);
    if (!other || compare(next, given, other, variant).cause !== verdict.cause) return AMBIENT;
  }
  if (verdict.kind !== 'different') return verdict;
  // A difference counts only if the new machine causes it.
  const control = repeatStep(old, given, 0);
  if (control && compare(old, given, control, 0).kind !== 'different') return verdict;
  if (control?.isAmbient) return AMBIENT;
  return control && examinesFields(old, control, secrets)
    ? REDACTED
    : unchecked('is not repeated by the old machine either');
}

/** Repeats a step with other secrets. It must give the same result, and put each secret where the old machine does. */
function onlyCarriesSecrets(
  old: Release,
  next: Release,
  given: StepToRepeat,
  taken: RepeatedStep,
  { kind }: StepVerdict,
): boolean {
  const numbered = withNumberedSecrets(given);
  const other = repeatStep(next, numbered, 0);
  if (other?.outcome !== taken.outcome || !isSameActor(withoutNumberedSecrets(other.actor), taken.actor)) return false;
  const control = kind === 'same' && repeatStep(old, numbered, 0)?.actor;
  return !control || isSameActor(migrated(next, control, 0) ?? control, other.actor);
}

const isSame = (a: unknown, b: unknown): boolean => canonical(a) === canonical(b);
const isSameActor = (a: ActorRecord | undefined, b: ActorRecord | undefined): boolean =>
  isSame(a && viewOf(a.snapshot), b && viewOf(b.snapshot));

/** The compared parts of a machine and of its child machines. */
function viewOf({ value, status, context, children }: ActorRecord['snapshot']): object {
  const machines = Object.entries(children).filter(([, { snapshot }]) => snapshot.children && status === 'active');
  return {
    state: value,
    status,
    context,
    children: Object.fromEntries(machines.map(([id, { snapshot }]) => [id, viewOf(snapshot)])),
  };
}

const mayHide = (a: unknown, b: unknown): boolean => isRedacted(a) && (b ?? '') !== '';

function show(stored: unknown, name = 'value'): string {
  const value = new StorageDecoder().value(stored, [], undefined);
  return truncateText(displayValueOnOneLine(redactValue({ [name]: value })[name]), 120);
}

function compare(release: Release, { step }: StepToRepeat, taken: RepeatedStep, variant: number): StepVerdict {
  const recorded = step.kind === 'failed' ? 'failed' : step.outcome && (step.outcome.taken ? 'taken' : 'refused');
  if (recorded ? recorded !== taken.outcome : taken.outcome === 'failed') {
    const was = { taken: 'was taken', refused: 'was refused', failed: 'threw' }[recorded ?? 'taken'];
    const would = { taken: 'be taken', refused: 'be refused', failed: 'throw' }[taken.outcome];
    return {
      kind: 'different',
      cause: `${was}, and would ${would}`,
      ...(taken.detail && { detail: redactValue(taken.detail) }),
    };
  }
  if (!taken.actor) return SAME;
  const expected = (migrated(release, step.actor, variant) ?? step.actor).snapshot;
  const actual = taken.actor.snapshot;
  if (!isSame(expected.value, actual.value))
    return { kind: 'different', cause: `led to ${show(expected.value)}, and would lead to ${show(actual.value)}` };
  let isHidden = false;
  const found = firstDifference(viewOf(expected), viewOf(actual), {
    hasFields: isPlain,
    isSame: (a, b) => {
      if (isSame(a, b)) return true;
      const isUnknown = mayHide(a, b) || mayHide(b, a);
      isHidden ||= isUnknown;
      return isUnknown;
    },
  });
  if (!found) return isHidden ? REDACTED : SAME;
  const { path, a, b } = found;
  const detail = `${path.join('.')} was ${show(a, path.at(-1))}, and would be ${show(b, path.at(-1))}`;
  return {
    kind: 'different',
    cause: `would change ${path[0] === 'children' ? 'a child machine' : path.slice(0, 2).join('.')}`,
    detail,
  };
}
