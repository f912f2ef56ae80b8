import { isMachine } from '@synod/statechart/internal';
import type { EventObject } from 'xstate';
import type { AppStep } from '../steps/app-step.ts';
import type { App } from './app.ts';
import type { AppState } from './state.ts';
import { payloadOfStep, type StepPayload } from './step-payload.ts';

/** Leaves out each step whose sample differs from an earlier one only in parts that decide nothing. */
export function distinctSamples(app: App, state: AppState, steps: readonly AppStep[]): readonly AppStep[] {
  // A `step` property can read any part of a sample.
  if (steps.length < 2 || app.properties.some(({ kind }) => kind === 'step')) return steps;
  const taken: { readonly slot: unknown; readonly by: unknown; readonly event: EventObject }[] = [];
  return steps.filter((step) => {
    const isPlain = !(step.nth || step.guards || step.draw || 'fail' in step || 'next' in step);
    const payload = isPlain ? payloadOfStep(app, state, step) : undefined;
    const machine = payload?.receiver?.ref.logic;
    if (!payload || payload.slot.cases || !isMachine(machine)) return true;
    const own = { slot: payload.slot, by: 'by' in step ? step.by : undefined, event: eventOf(payload) };
    const isRepeated = taken.some(
      ({ slot, by, event }) => slot === own.slot && by === own.by && app.relevance.areAlike(machine, event, own.event),
    );
    if (!isRepeated) taken.push(own);
    return !isRepeated;
  });
}

const eventOf = ({ kind, type, value, actor }: StepPayload) =>
  (kind === 'done' ? { type, output: value, actorId: actor.ref.id } : value) as EventObject;
