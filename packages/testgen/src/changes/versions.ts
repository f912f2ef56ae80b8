import { stateTitle } from '@synod/statechart/internal';
import type { PreviousTest } from '../previous/file.ts';
import type { SubjectStep, TestSubject } from '../steps/subject.ts';
import { chartIndexOf, relativeStateName } from '../targets/chart-index.ts';
import { chartTargets } from '../targets/of-chart.ts';
import { withoutInternalIds } from '../targets/titles.ts';
import { CoverageTracker } from '../targets/tracker.ts';
import {
  parseTitle,
  type RecordedStep,
  recordedSteps,
  type TransitionName,
  transitionOfHeading,
  triggerOf,
  without,
} from './recorded.ts';

/** The names that the previous tests and the current charts have. */
export class Versions {
  readonly subject: TestSubject;
  readonly coverage: CoverageTracker;
  readonly oldStates: readonly string[];
  readonly oldFields: ReadonlySet<string>;
  /** Only some transitions have a test that is named after them. */
  readonly oldTransitions: readonly TransitionName[];
  readonly states: readonly string[];
  readonly transitions: readonly TransitionName[];
  readonly root: string;

  constructor(subject: TestSubject, previous: readonly PreviousTest[]) {
    this.subject = subject;
    this.coverage = new CoverageTracker(subject, ['transitions', 'effects', 'guards']);
    const steps = previous.flatMap(recordedSteps);
    this.oldStates = [...new Set(steps.flatMap(({ to }) => to))];
    this.oldFields = new Set(steps.flatMap(({ seen }) => Object.keys(seen.context ?? {})));
    this.oldTransitions = previous.flatMap(({ heading }) => transitionOfHeading(heading) ?? []);
    const [root = '', ...states] = [...chartIndexOf(subject.machine).states.values()].map(relativeStateName);
    this.root = stateTitle(root);
    this.states = states;
    this.transitions = [...this.coverage.charts]
      .flatMap(([actor, { index }]) => chartTargets('transitions', actor, index))
      .flatMap(({ title }) => parseTitle(title) ?? []);
  }

  titleOf({ actor, transition }: SubjectStep['transitions'][number]): string {
    const id = `transitions|${actor}|${transition}`;
    return withoutInternalIds(this.coverage.targets.find((target) => target.id === id)?.title ?? transition);
  }

  /** Whether a recorded step had the trigger of a transition while its source was active. */
  triggers({ stimulus, from }: RecordedStep, { source, trigger }: TransitionName): boolean {
    return stimulus !== undefined && trigger === triggerOf(stimulus) && [this.root, ...from].includes(source);
  }

  /** Returns the previous transitions that fit a recorded step. */
  oldTransitionsOf(step: RecordedStep): readonly TransitionName[] {
    const { from, to } = step;
    const fits = ({ targets }: TransitionName) => without(targets.length > 0 ? targets : from, to).length === 0;
    return this.oldTransitions.filter((each) => this.triggers(step, each) && fits(each));
  }

  /** Whether the chart still has the states of a recorded step, and none of them handles its event. */
  isUnhandled(step: RecordedStep): boolean {
    const { stimulus, from } = step;
    if (!stimulus || !('send' in stimulus) || stimulus.to || without(from, this.states).length > 0) return false;
    const isWildcard = ({ trigger }: TransitionName) => /\*$|^on any event$/.test(trigger);
    return !this.transitions.some((each) => this.triggers(step, each) || isWildcard(each));
  }
}
