import type { PureActorState } from '@synod/statechart/internal';
import { functionsOf, machineAndDescendants, unlessThrown } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { atStart } from '../../payloads/contexts.ts';
import { leavesOf } from '../../payloads/vary.ts';
import { membersUsedBy } from '../../summary/used.ts';
import { memoizeWeak } from '../../values/memoize.ts';
import type { App } from '../model/app.ts';
import { effectiveDelay } from '../model/zone.ts';
import { DELAYS, originsOf } from './origins.ts';
import { type ChosenPayload, chosenInput, chosenPayloads } from './sampled.ts';

const delayFunctionsOf = memoizeWeak((machine: AnyStateMachine) =>
  functionsOf(machine).flatMap(({ role, fn }) => (role === 'delay' ? fn : [])),
);

/**
 * Adds values that put a computed delay below, at and above each fixed delay that competes with another.
 * Returns whether any was missing.
 */
export function addDelayValues(app: App, mayAdd: boolean): boolean {
  const { competingDelays, landmarks } = app.coverage;
  const fixed = [...new Set(competingDelays.values())].filter((each) => each !== undefined);
  if (fixed.length === 0 || app.roots.flatMap(machineAndDescendants).flatMap(delayFunctionsOf).length === 0)
    return false;
  // A payload may have another unit than milliseconds.
  const numbers = [...fixed.flatMap((ms) => [ms + 1, ms, ms - 1]), ...fixed.flatMap((ms) => [ms / 1000, ms * 1001]), 0];
  let isMissing = false;
  let isCutOff = false;
  app.offRecord(() => {
    const payloads = [chosenInput(app), ...[...landmarks].flatMap((state) => chosenPayloads(app, state))];
    const chosen = new Set(payloads.map(({ type }) => type));
    const sources = originsOf(app, chosen, new Set([DELAYS]));
    for (const payload of payloads.filter(({ space, type }) => space && sources.has(type))) {
      const seen = new Set(payload.tried.flatMap((value) => sidesOf(payload, value, fixed)));
      for (const value of candidatesOf(payload, numbers)) {
        if (app.budget.endsSideSearches) {
          isCutOff = true;
          return;
        }
        const { size } = seen;
        for (const side of sidesOf(payload, value, fixed)) seen.add(side);
        if (seen.size === size) continue;
        isMissing = true;
        if (mayAdd) payload.add(value);
        for (const { type, member, tried } of payloads)
          if (type === payload.type && member === payload.member) tried.push(value);
      }
    }
  });
  if (isCutOff) app.addCutOff('The search for other delays was cut off.');
  return isMissing;
}

function candidatesOf({ space, tried, member, type }: ChosenPayload, numbers: readonly number[]): readonly unknown[] {
  const names = new Set(membersUsedBy(member.machine));
  const leaves = tried.flatMap((value) => leavesOf(value, names)).filter(({ value }) => value !== type);
  return (
    space?.all ??
    numbers.flatMap((each) => leaves.map(({ replace }) => replace(each))).filter((value) => space?.allows(value))
  );
}

/**
 * Takes a step with a value, and says where each delay then lies among the fixed ones: that of a timer,
 * or what a context would give.
 */
function sidesOf({ member, state, inputWith }: ChosenPayload, value: unknown, fixed: readonly number[]): string[] {
  const open = unlessThrown(() => member.take(state?.worlds.get(member), inputWith(value)).world.open);
  if (!open) return [];
  const side = (name: string, ms: unknown) =>
    typeof ms === 'number' && ms >= 0 ? [`${name} ${fixed.map((each) => Math.sign(effectiveDelay(ms) - each))}`] : [];
  const computed = ({ snapshot: { machine, context } }: PureActorState) =>
    (machine ? delayFunctionsOf(machine) : []).flatMap((fn, at) => {
      const ms = unlessThrown(() => fn({ context, event: {} } as never));
      return side(`${machine?.id} ${at}`, ms);
    });
  const later = atStart(() => [...open.actors.values()].flatMap(computed));
  return [...open.timers.flatMap(({ event, dueMs }) => side(event.type, dueMs)), ...later];
}
