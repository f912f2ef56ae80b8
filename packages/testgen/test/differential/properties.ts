import type { AppProperty, AppSnapshot } from '../../src/app/model/options.ts';
import type { Subject } from './machine.ts';
import type { Condition, Rule } from './rules.ts';

type Question = (view: AppSnapshot) => boolean;

/** Writes a rule as a property for the tools. */
export function propertyOf(
  { name, kind, when, goal, event, bound }: Rule,
  ask: (condition: Condition) => Question,
): AppProperty {
  const isDue = ask(when);
  const holds = ask(goal);
  if (kind === 'always') return { name, kind, holds: (view) => !holds(view) };
  if (kind === 'sometimes' || kind === 'eventually') return { name, kind, holds };
  if (kind === 'step')
    return {
      name,
      kind,
      holds: (before, after, step) => !('send' in step && step.send.type === event && isDue(before) && holds(after)),
    };
  return { name, kind: 'leadsTo', when: isDue, holds, ...(kind !== 'leadsTo' && { [kind]: bound }) };
}

function stateQuestion({ plan, machine }: Subject, states: readonly string[]): Question {
  const paths = states.map((id) => machine.getStateNodeById(id).path.join('.'));
  if (plan.seed % 4 === 0) return ({ hasTag }) => states.some((tag) => hasTag(tag));
  if (plan.seed % 4 === 1 || paths.join().includes('.')) return (view) => paths.some((path) => view.matches(path));
  return ({ value }) => states.some((state) => value === state);
}

/** The code of a question mentions only what its condition needs, so that a check may leave out the rest. */
function questionOf(subject: Subject, { states, test, isCharged }: Condition): Question {
  const isIn = stateQuestion(subject, states);
  const passes = subject.data.test;
  const ask: Question = test === undefined ? isIn : (view) => isIn(view) && passes(view) === test;
  return isCharged === undefined ? ask : (view) => ask(view) && Boolean(Object(view.shared).isCharged) === isCharged;
}

export const propertiesOf = (subject: Subject): AppProperty[] =>
  subject.plan.rules.map((rule) => propertyOf(rule, (condition) => questionOf(subject, condition)));
