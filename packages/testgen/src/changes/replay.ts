import { isSynodError, type SynodError } from '@synod/protocol';
import { describeError } from '@synod/statechart/internal';
import type { PreviousTest } from '../previous/file.ts';
import { isRefusal } from '../steps/step.ts';
import type { SubjectStep } from '../steps/subject.ts';
import { withoutInternalIds } from '../targets/titles.ts';
import type { Occurrence } from './change.ts';
import { EffectComparison } from './effects.ts';
import { hasEffect, innermost, type RecordedStep, recordedSteps, statePaths, triggerOf, without } from './recorded.ts';
import { rerun } from './rerun.ts';
import { shownTest } from './shown.ts';
import type { Versions } from './versions.ts';

export interface Replay {
  readonly occurrences: readonly Occurrence[];
  /** The compared steps, beginning with the start, as the current machine takes them. */
  readonly taken: readonly SubjectStep[];
  /** The steps after the one at which the versions went separate ways. */
  readonly rest: readonly RecordedStep[];
  /** The steps from the first difference on. The previous machine may have covered other targets in them. */
  readonly uncertain: readonly RecordedStep[];
}

type Found = Omit<Occurrence, 'run'>;

/** Takes a previous test on the current machine, as long as both are in the same states. */
export function replay(test: PreviousTest, versions: Versions, isSharedField: (field: string) => boolean): Replay {
  const recorded = recordedSteps(test);
  const results = rerun(test, versions.subject);
  const { show, lines, copies } = shownTest(
    test,
    results.map((each) => !isSynodError(each) && each.seen),
  );
  const effects = new EffectComparison(show, isSharedField);
  const occurrences: Occurrence[] = [];
  const taken: SubjectStep[] = [];
  const note = (at: number, ...found: readonly Found[]) =>
    occurrences.push(...found.map((each) => ({ ...each, run: lines.slice(0, at + 1) })));
  let end = 0;
  let agreed = 0;
  for (const [at, result] of results.entries()) {
    const step = recorded[at] as RecordedStep;
    end = at + 1;
    if (isSynodError(result)) {
      note(at, failure(step, result, copies.quotation(result.message), versions));
      break;
    }
    const from = statePaths(taken.at(-1)?.world.value);
    const to = statePaths(result.world.value);
    const missing = without(step.to, to);
    const extra = without(to, step.to);
    const differences = effects.step(step.seen, result.seen);
    const isFresh =
      without(missing, without(step.from, from)).length + without(extra, without(from, step.from)).length > 0;
    const isElsewhere =
      missing.some((path) => versions.states.includes(path)) || extra.some((path) => versions.oldStates.includes(path));
    const place = placeOf(step, result, versions);
    taken.push(result);
    if (agreed === at && !isFresh && differences.every(({ isGlobal }) => isGlobal)) agreed++;
    if (at > 0 && isRefusal(result) && hasEffect(step) && (isFresh || differences.length > 0)) {
      note(at, loss(step, whyNotTaken(step, result, versions), versions));
    } else {
      if (isFresh) {
        const detail = [
          describeTargets(missing, extra),
          isElsewhere && refusingGuards(result, versions),
          at > 0 && !hasEffect(step) && 'before, this step did nothing',
        ]
          .filter(Boolean)
          .join('; ');
        note(at, { kind: 'target', place, cause: `${place} ${missing} ${extra}`, detail });
      }
      // The effects of another target are no separate change.
      for (const { topic, detail, isGlobal } of isElsewhere ? [] : differences)
        note(at, { kind: 'effect', place, cause: isGlobal ? topic : `${place} ${topic}`, detail });
    }
    // A state that only one version has, such as a renamed one or a new region, does not end the comparison.
    if (isElsewhere || result.world.status !== 'active') break;
  }
  for (const [at, step] of recorded.entries())
    if (at >= end && hasEffect(step) && versions.isUnhandled(step)) note(at, loss(step, '', versions));
  return { occurrences, taken, rest: recorded.slice(end), uncertain: recorded.slice(agreed) };
}

function describeTargets(missing: readonly string[], extra: readonly string[]): string {
  if (extra.length === 0) return `no longer enters ${innermost(missing)}`;
  if (missing.length === 0) return `now also enters ${innermost(extra)}`;
  return `ends in ${innermost(extra)} instead of ${innermost(missing)}`;
}

function placeOf({ stimulus, from }: RecordedStep, taken: SubjectStep | undefined, versions: Versions): string {
  if (!stimulus) return 'the start';
  const titles = new Set(taken?.transitions.map((each) => versions.titleOf(each)));
  return [...titles].join(', then ') || `${innermost(from) || versions.root} ${triggerOf(stimulus)}`;
}

function refusingGuards({ guards }: SubjectStep, versions: Versions): string {
  const refusing = guards.filter(({ condition, outcome }) => condition === '' && !outcome);
  const titles = [...new Set(refusing.map((each) => versions.titleOf(each)))];
  return titles.length === 0 ? '' : `the guard is false for ${titles.join(', and for ')}`;
}

function whyNotTaken({ stimulus }: RecordedStep, taken: SubjectStep, versions: Versions): string {
  const timer = stimulus && 'wait' in stimulus && taken.world.timers[0];
  return refusingGuards(taken, versions) || (timer ? `the next timer is due ${timer.dueMs} ms later` : '');
}

/** Names a step that no longer has an effect. Steps with the same trigger and result are one loss. */
function loss(step: RecordedStep, detail: string, versions: Versions): Found {
  const { stimulus, from, to } = step;
  const entered = innermost(without(to, from));
  const rest = `${entered === '' ? 'stays' : `→ ${entered}`} ${stimulus ? triggerOf(stimulus) : ''}`;
  const handlers = versions.oldTransitionsOf(step);
  const titles = [...new Set(handlers.map(({ title }) => title))];
  const source = innermost(entered === '' ? from : without(from, to)) || versions.root;
  const [title] = titles.length === 1 ? titles : [];
  const reason = detail === `the guard is false for ${title}` ? 'its guard is now false in this run' : detail;
  const where = title && handlers[0] ? versions.whereLost(handlers[0]) : '';
  return {
    kind: 'lost',
    place: title ?? `${source} ${rest}`,
    cause: title ?? `${rest} ${detail}`,
    detail: reason || where,
  };
}

function failure(step: RecordedStep, { code, cause }: SynodError, message: string, versions: Versions): Found {
  if (code === 'ACTOR_NOT_RUNNING')
    return loss(step, 'the actor of this step is not running under its old id', versions);
  const detail = withoutInternalIds(message);
  // The message names the active state, and an inherited handler throws in many.
  const same = cause === undefined ? detail : `${step.stimulus && triggerOf(step.stimulus)} ${describeError(cause)}`;
  return { kind: 'throws', place: placeOf(step, undefined, versions), cause: same, detail };
}
