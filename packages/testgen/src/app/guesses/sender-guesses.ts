// The check does not know in which order, or how often, a sender sends. A violation that depends on that is a guess.
import { type AppStep, withoutTime } from '../../steps/app-step.ts';
import type { App } from '../model/app.ts';
import { activeActorsOf, parentIn } from '../model/member.ts';
import type { AppState, AppTransition } from '../model/state.ts';
import { waitingStatesIn } from '../model/waiting-states.ts';
import { followSteps, lastOf, stepsOf, type TakenRun } from '../search/confirm.ts';
import { goalOf } from '../search/goals.ts';
import { type Guess, type Suspect, violationKey } from '../search/search.ts';
import { allChoices } from '../steps/choices.ts';
import { isSender, typesOfSender } from '../steps/senders.ts';
import { casesKeyOfActor, titleOfActor } from '../steps/step-payload.ts';

const sendersIn = (app: App, { worlds }: AppState) =>
  [...worlds].flatMap(([member, world]) =>
    activeActorsOf(world)
      .filter((actor) => isSender(app, member, actor))
      .map((actor) => ({ member, actor, parent: parentIn(world, actor.ref) })),
  );

type Sender = ReturnType<typeof sendersIn>[number];

export function guessOfSender(app: App, suspect: Suspect, run: TakenRun): Guess | undefined {
  if (app.senders.size === 0) return undefined;
  const isGoal = suspect.isStuck && suspect.violation.kind !== 'stuck';
  for (const [index, { state }] of run.entries())
    for (const sender of sendersIn(app, state)) {
      const { actor, parent } = sender;
      if (isGoal && parent && typesOfSender(actor, parent).length === 0)
        return { text: `no event from ${titleOfActor(actor)}; give the cases ${casesKeyOfActor(actor, 'relay')}` };
      if (otherOrdersAt(app, run, index, sender).some((steps) => avoids(app, suspect, steps)))
        return {
          text: `a chosen order or number of the events of ${titleOfActor(actor)}; send them with sendBack of a callback, whose order the check reads`,
        };
    }
  return undefined;
}

/** Varies a step of a sender: it follows an event that was left out, precedes the last event, or is not repeated. */
function otherOrdersAt(app: App, run: TakenRun, index: number, { member, actor }: Sender): readonly AppStep[][] {
  const steps = stepsOf(run).map(withoutTime);
  const isOwn = (step: AppStep, kind: string) => (step.on ?? '') === member.name && Object(step)[kind] === actor.path;
  const typeOf = (step: AppStep) => ('relay' in step && isOwn(step, 'relay') ? step.event.type : undefined);
  const step = steps[index];
  if (!step || !['relay', 'done', 'fail'].some((kind) => isOwn(step, kind))) return [];
  const start = run
    .slice(0, index + 1)
    .findLastIndex(({ members }) => members.some(({ result }) => result?.born.includes(actor.ref)));
  const earlier = steps.slice(0, index).map((each, at) => (at >= start ? typeOf(each) : undefined));
  const type = typeOf(step);
  const last = earlier.findLastIndex(Boolean);
  const orders = allChoices(app, (run[index] as AppTransition).state)
    .filter((each) => ![undefined, type, ...earlier].includes(typeOf(each)))
    .map((each) => steps.toSpliced(index, 0, each));
  if (!type || last < 0) return orders;
  const without = steps.toSpliced(index, 1);
  return [...orders, earlier.includes(type) ? without : without.toSpliced(last, 0, step)];
}

function avoids(app: App, { violation, input, isStuck }: Suspect, steps: readonly AppStep[]): boolean {
  const run = followSteps(app, input, steps);
  const { state, isFatal } = lastOf(run);
  if (isFatal) return false;
  if (violation.kind === 'stuck') return waitingStatesIn(state).every(({ wait }) => wait.node.id !== violation.place);
  if (isStuck) return !goalOf(app, state, violation.property);
  const keys = run.flatMap(({ violations }) => violations.map(violationKey));
  return run.length > steps.length && !keys.includes(violationKey(violation));
}
