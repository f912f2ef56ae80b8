import { activeStates, type PureActorState } from '@synod/statechart/internal';
import { ACTOR_RESULT_EVENTS } from '../../payloads/options.ts';
import type { AppStep } from '../../steps/app-step.ts';
import { sendStepsOf } from '../../steps/step.ts';
import { typesTaken } from '../../world/unhandled.ts';
import type { App } from '../model/app.ts';
import { activeActorsOf, parentIn } from '../model/member.ts';
import type { AppState } from '../model/state.ts';
import type { ActorInState } from './actor-in-state.ts';
import { allChoices, eventsFor, placeStep, variantsOf } from './choices.ts';
import { whyKeptBack } from './only-after.ts';

/** Lists the steps of the search, and then those that an active state handles although the search omits them. */
export function playableSteps(app: App, state: AppState): readonly AppStep[] {
  const searched = allChoices(app, state);
  return [...searched, ...omittedSteps(app, state, searched)];
}

export function omittedSteps(app: App, state: AppState, searched: readonly AppStep[]): readonly AppStep[] {
  const steps: AppStep[] = [];
  for (const [member, world] of state.worlds) {
    const actors = state.down.includes(member.node) ? [] : activeActorsOf(world);
    for (const actor of actors) {
      const at = { app, state, member, world, actor };
      const nth = actors.filter(({ path }) => path === actor.path).indexOf(actor);
      const listed = searched.filter((step) => (step.on ?? '') === member.name && (step.nth ?? 0) === nth);
      const omitted = actor.kind === 'machine' ? omittedEvents(at, listed) : omittedResults(at, listed);
      steps.push(...omitted.flatMap((step) => variantsOf(app, state, member, placeStep(step, member, nth))));
    }
  }
  return steps.filter((step) => !whyKeptBack(app, state, step));
}

function omittedEvents(at: ActorInState, listed: readonly AppStep[]): readonly AppStep[] {
  const { path, snapshot } = at.actor;
  const sent = new Set(listed.flatMap((step) => ('send' in step && (step.to ?? '') === path ? step.send.type : [])));
  const events = typesTaken(activeStates(snapshot))
    .filter((descriptor) => !sent.has(descriptor))
    .flatMap((descriptor) => {
      const samples = eventsFor(at, descriptor, at.actor);
      // An empty list of cases turns an event off for the search.
      return samples.length > 0 ? samples : [{ type: descriptor.replace(/\*$/, 'anything') }];
    })
    .filter(({ type }) => !sent.has(type));
  return sendStepsOf(at.member, events, snapshot).map((step) => ({ ...step, ...(path && { to: path }) }));
}

function omittedResults({ world, actor }: ActorInState, listed: readonly AppStep[]): readonly AppStep[] {
  const { kind, path, ref } = actor;
  if (kind === 'transition') return [];
  const isOmitted = (result: 'done' | 'fail') =>
    handles(parentIn(world, ref), ACTOR_RESULT_EVENTS[result].event + ref.id) &&
    !listed.some((step) => Reflect.get(step, result) === path);
  return [
    ...(kind !== 'callback' && isOmitted('done') ? [{ done: path }] : []),
    ...(isOmitted('fail') ? [{ fail: path, error: new Error('failed') }] : []),
  ];
}

const handles = (actor: PureActorState | undefined, type: string): boolean =>
  actor?.kind === 'machine' && activeStates(actor.snapshot).some(({ transitions }) => transitions.has(type));
