import { stateTitle } from '@synod/statechart/internal';
import type { PreviousTest } from '../previous/file.ts';
import type { SubjectStep, TestSubject } from '../steps/subject.ts';
import { chartIndexOf } from '../targets/chart-index.ts';
import { withoutInternalIds } from '../targets/titles.ts';
import { CoverageTracker } from '../targets/tracker.ts';
import { type Handler, Outline, statesThatLose } from './handlers.ts';
import type { BehaviourRecord } from './record.ts';
import { type RecordedStep, recordedSteps, triggerOf, without } from './recorded.ts';

/** The previous and the current version of a machine. */
export class Versions {
  readonly subject: TestSubject;
  readonly coverage: CoverageTracker;
  readonly previous: Outline;
  readonly current: Outline;
  readonly oldStates: readonly string[];
  readonly oldFields: ReadonlySet<string>;
  readonly states: readonly string[];
  readonly root: string;

  constructor(subject: TestSubject, tests: readonly PreviousTest[], before: BehaviourRecord, now: BehaviourRecord) {
    this.subject = subject;
    this.coverage = new CoverageTracker(subject, ['transitions', 'effects', 'guards']);
    this.previous = new Outline(before);
    this.current = new Outline(now);
    this.oldStates = this.previous.statesOf('');
    this.oldFields = new Set(tests.flatMap(recordedSteps).flatMap(({ seen }) => Object.keys(seen.context ?? {})));
    this.states = this.current.statesOf('');
    this.root = stateTitle(chartIndexOf(subject.machine).root.state.key);
  }

  titleOf({ actor, transition }: SubjectStep['transitions'][number]): string {
    const id = `transitions|${actor}|${transition}`;
    return withoutInternalIds(this.coverage.targets.find((target) => target.id === id)?.title ?? transition);
  }

  /** Whether a recorded step had the trigger of a transition while its source was active. */
  triggers({ stimulus, from }: RecordedStep, { actor, source, trigger }: Handler): boolean {
    if (!stimulus || actor !== ('send' in stimulus ? (stimulus.to ?? '') : '')) return false;
    return trigger === triggerOf(stimulus) && (actor !== '' || ['', ...from].includes(source));
  }

  /** Returns the previous transitions that fit a recorded step. */
  oldTransitionsOf(step: RecordedStep): readonly Handler[] {
    const { from, to } = step;
    const asked = this.previous.handlers.filter(
      (each) => this.triggers(step, each) && (each.actor !== '' || each.leaves.some((at) => !at || from.includes(at))),
    );
    const fitting = asked.filter(({ targets }) => without(targets.length > 0 ? targets : from, to).length === 0);
    // An eventless transition may have left the target at once.
    return fitting.length > 0 ? fitting : asked;
  }

  /** Names the states that have lost a transition, if others still have it. */
  whereLost(old: Handler): string {
    const states = statesThatLose(old, this.current);
    return states.length > 0 && states.length < old.leaves.length ? `only in ${states.join(', ')}` : '';
  }

  /** Whether the chart still has the states of a recorded step, and none of them handles its event. */
  isUnhandled(step: RecordedStep): boolean {
    const { stimulus, from } = step;
    if (!stimulus || !('send' in stimulus) || stimulus.to || without(from, this.states).length > 0) return false;
    const isWildcard = ({ trigger }: Handler) => /\*$|^on any event$/.test(trigger);
    return !this.current.handlers.some((each) => this.triggers(step, each) || isWildcard(each));
  }
}
