// A request of `fromAsk` does not reach a deployed machine. Only a run in which it fails, or waits, is surely real.
import type { AppStep } from '../../steps/app-step.ts';
import type { App } from '../model/app.ts';
import { activeActorsOf } from '../model/member.ts';
import type { AppState } from '../model/state.ts';
import { stepsOf, type TakenRun } from '../search/confirm.ts';
import type { Guess, Suspect } from '../search/search.ts';
import { askedMemberOf } from '../steps/system-actors.ts';

const requestsIn = (app: App, { worlds }: AppState) =>
  [...worlds].flatMap(([{ name }, world]) =>
    activeActorsOf(world).flatMap((actor) => (askedMemberOf(app, actor) ? { name, path: actor.path } : [])),
  );

const isReply = (app: App, state: AppState, step: AppStep): boolean =>
  'done' in step &&
  requestsIn(app, state).some(({ name, path }) => name === (step.on ?? app.main.name) && path === step.done);

export function guessOfRequest(app: App, { isStuck }: Suspect, run: TakenRun): Guess | undefined {
  const steps = stepsOf(run);
  if (run.some(({ state }, at) => steps[at] && isReply(app, state, steps[at])))
    return { text: 'a reply to fromAsk that the deployed machine has not sent', excludes: isReply };
  // The request might have led to the goal.
  const hasAsked = isStuck && run.some(({ state }) => requestsIn(app, state).length > 0);
  return hasAsked ? { text: 'a request of fromAsk that has not reached the deployed machine' } : undefined;
}
