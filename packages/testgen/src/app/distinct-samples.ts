import { isMachine, parentOf } from '@synod/statechart/internal';
import { tryReadProperty } from '../code/term.ts';
import { ACTOR_RESULT_EVENTS } from '../payloads/options.ts';
import type { AppStep } from '../steps/app-step.ts';
import type { App } from './app.ts';
import { actorAt } from './invented.ts';
import type { AppState } from './state.ts';

/** Leaves out each step whose sample differs from an earlier one only in parts that decide nothing. */
export function distinctSamples(app: App, state: AppState, steps: readonly AppStep[]): readonly AppStep[] {
  // A `step` property can read any part of a sample.
  if (steps.length < 2 || app.properties.some(({ kind }) => kind === 'step')) return steps;
  const taken: NonNullable<ReturnType<typeof deliveryOf>>[] = [];
  return steps.filter((step) => {
    const own = deliveryOf(app, state, step);
    if (!own) return true;
    const isRepeated = taken.some(
      ({ slot, actor, by, event }) =>
        slot === own.slot &&
        actor === own.actor &&
        by === own.by &&
        app.relevance.areAlike(own.machine, event, own.event),
    );
    if (!isRepeated) taken.push(own);
    return !isRepeated;
  });
}

/** Returns the event that carries a step's sample, and the machine that gets it. */
function deliveryOf({ members, main }: App, state: AppState, step: AppStep) {
  if (step.nth || step.guards || step.draw || !('send' in step || 'relay' in step || 'done' in step)) return undefined;
  const member = members.get(step.on ?? '') ?? main;
  const actor = actorAt(state, member, 'send' in step ? (step.to ?? '') : 'relay' in step ? step.relay : step.done);
  const machine = actor && tryReadProperty('send' in step ? actor.ref : parentOf(actor.ref), 'logic');
  if (!actor || !isMachine(machine)) return undefined;
  const { id } = actor.ref;
  const { slots } = member.payloads;
  const event =
    'done' in step
      ? { type: ACTOR_RESULT_EVENTS.done.event + id, output: step.output, actorId: id }
      : 'send' in step
        ? step.send
        : step.event;
  const slot = slots.known(`${'done' in step ? 'done' : 'relay'} ${actor.path}`) ?? slots.known(event.type);
  return slot && !slot.cases ? { machine, actor, slot, event, by: 'by' in step ? step.by : undefined } : undefined;
}
