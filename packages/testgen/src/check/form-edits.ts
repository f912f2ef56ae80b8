import type { EventObject } from 'xstate';
import type { App } from '../app/model/app.ts';
import type { AppState } from '../app/model/state.ts';
import { inventedPayloadOf } from '../app/steps/step-payload.ts';
import { decodeFieldPath, encodeFieldPath } from '../code/term.ts';
import { keepsKinds, withPartAt } from '../payloads/computed-keys.ts';
import { FORMATS } from '../payloads/defaults.ts';
import { stringsMatching } from '../payloads/infer/calls.ts';
import { allowsValue } from '../payloads/space.ts';
import { hintsIn, leavesOf } from '../payloads/vary.ts';
import type { AppStep } from '../steps/app-step.ts';
import { constantsUsedBy } from '../summary/used.ts';

/** The most numbers, texts and patterns that are taken from code, and the longest text that is built. */
const MOST = { constants: 12, length: 200 };

/** Returns values for the fields that some functions validate. */
export function valuesFor(validators: readonly unknown[]): readonly unknown[] {
  const constants = constantsUsedBy(validators);
  const hints = [...new Set(constants.flatMap((each) => hintsIn(each)))];
  const patterns = constants.filter((each) => each instanceof RegExp).slice(0, MOST.constants);
  const numbers = hints.filter((each) => typeof each === 'number').filter(Number.isFinite);
  const near = numbers.slice(0, MOST.constants).flatMap((each) => [each, each + 1]);
  return [
    ...['a', true, false, 1, '1990-01-15', ...FORMATS],
    ...patterns.flatMap(stringsMatching),
    ...near,
    ...near.filter((each) => each > 0 && each <= MOST.length).map((length) => '2'.repeat(length)),
    ...hints.filter((each) => typeof each === 'string').slice(0, MOST.constants),
  ];
}

/** Lists the variations of an event that its type or schema allows. An event with cases has none. */
export function editsOf(app: App, state: AppState, step: AppStep) {
  const payload = 'send' in step ? inventedPayloadOf(app, state, step) : undefined;
  if (!payload) return undefined;
  const { slot, value: event, receiver } = payload;
  const { computedKeys } = slot.model;
  const stepsWith = (events: readonly unknown[]): readonly AppStep[] => {
    const steps = events
      .filter((each) => allowsValue(slot, each) && keepsKinds(slot, each, receiver?.snapshot.context))
      .map((each) => ({ ...step, send: each as EventObject }));
    return app.hooks.restrict?.(state, steps) ?? steps;
  };
  const fixed = ['.type', ...computedKeys.map(({ key }) => `.${key.join('.')}`)];
  const parts = leavesOf(event, new Set()).filter(({ path }) => !fixed.includes(path));
  return {
    parts,
    stepsWith,
    /** Returns steps whose computed key names the context field with this encoded path. */
    aimedAt(field: string): readonly AppStep[] {
      const path = decodeFieldPath(field);
      return computedKeys
        .filter(({ owner }) => encodeFieldPath(owner) === encodeFieldPath(path.slice(0, -1)))
        .flatMap(({ key, value }) => {
          const named = withPartAt(event, key, path.at(-1));
          return stepsWith(['a', true, 1].map((each) => withPartAt(named, value, each)));
        });
    },
  };
}
