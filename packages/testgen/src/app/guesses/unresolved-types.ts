import { isPlainObject } from '@synod/protocol/internal/values';
import { tryReadProperty } from '../../code/term.ts';
import type { UnresolvedType } from '../../payloads/types/shape.ts';
import { valueText } from '../../values/cycles.ts';
import type { App } from '../model/app.ts';
import { lastOf, type TakenRun } from '../search/confirm.ts';
import type { Guess, Suspect } from '../search/search.ts';
import { payloadOfStep, type StepPayload } from '../steps/step-payload.ts';
import { inventedValuesOf } from './invented-values.ts';

const unresolvedIn = ({ main }: App): readonly UnresolvedType[] => main.payloads.options?.types?.unresolved ?? [];

export function noteUnresolvedTypes(app: App): void {
  for (const { name } of unresolvedIn(app))
    app.assumptions.add('values', 'Types that cannot be resolved, whose values are guesses', name);
}

/** Returns a guess if another value of an unresolved type avoids the violation, or may lead on from a stuck state. */
export function guessOfUnresolvedType(app: App, { isStuck }: Suspect, run: TakenRun): Guess | undefined {
  if (unresolvedIn(app).length === 0) return undefined;
  const { input } = lastOf(run).state;
  const courseOf = (taken: TakenRun) =>
    valueText(
      taken.map(({ state, members, violations }) => [
        isStuck && [app.keyOf({ ...state, input }), members.map(({ result }) => result?.transitions)],
        violations.map(({ kind, property, message }) => (kind === 'error' ? message : property)),
      ]),
    );
  const course = courseOf(run);
  // Code that throws on every sample shows its use of the value by another error.
  const probes = lastOf(run).members.some(({ thrown, isUnhandled }) => thrown && !isUnhandled) ? [undefined] : [];
  for (const { state, value, samples, runWith, cases, choice, field } of inventedValuesOf(app, run)) {
    const payload = 'input' in choice ? undefined : payloadOfStep(app, state, choice);
    const isEvent = field === 'send' || field === 'event';
    const types = unresolvedIn(app).filter((each) => (payload ? describes(each, payload) : each.of === 'input'));
    for (const { name, path } of types) {
      const fields = Object.keys(Object.assign({}, value, ...samples)).filter((key) => key !== 'type');
      const others = (isEvent && path.length === 0 ? fields.map((key) => [key]) : [path]).flatMap((at) => {
        const parts = [...samples.map((sample) => at.reduce(tryReadProperty, sample)), ...probes];
        return [...parts, changed(at.reduce(tryReadProperty, value))].map((part) => withPart(value, at, part));
      });
      if (others.some((other) => courseOf(runWith(other)) !== course))
        return {
          text: `a guess for ${name}, which cannot be resolved; give real values as the cases ${cases}`,
          cases,
          choice,
        };
    }
  }
  return undefined;
}

function describes({ of, key }: UnresolvedType, { kind, type, actor }: StepPayload): boolean {
  if (kind === 'send' || kind === 'relay') return of === 'events' && (key ?? type) === type;
  return kind !== 'fail' && of === 'actors' && (key === actor.src || key === actor.ref.id);
}

function withPart(value: unknown, [key, ...rest]: readonly string[], part: unknown): unknown {
  if (key === undefined) return part;
  return isPlainObject(value) ? { ...value, [key]: withPart(value[key], rest, part) } : value;
}

/** Returns a value of the same form, with other contents. */
function changed(value: unknown): unknown {
  if (Array.isArray(value) && value.length > 0) return value.map(changed);
  if (isPlainObject(value))
    return { other: 1, ...Object.fromEntries(Object.keys(value).map((key) => [key, changed(value[key])])) };
  if (typeof value === 'string') return `${value}x`;
  if (typeof value === 'number') return value + 1;
  return typeof value === 'boolean' ? !value : [{}];
}
