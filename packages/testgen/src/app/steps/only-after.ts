// Applies `onlyAfter` of the cases to an app. A crash does not undo a call, so the record outlives the machine's state.
import type { AppStep } from '../../steps/app-step.ts';
import { arrivingTypeOf, describeKeptBack, eventsKeptBackBy } from '../../world/only-after.ts';
import type { App } from '../model/app.ts';
import type { AppMember } from '../model/member.ts';
import type { AppState } from '../model/state.ts';

const entryOf = ({ name }: AppMember, type: string): string => JSON.stringify([name, type]);

/** Adds event types of one machine to those that can come. */
export const withReleased = ({ released }: AppState, member: AppMember, types: readonly string[]): readonly string[] =>
  types.length === 0 ? released : [...new Set([...released, ...types.map((type) => entryOf(member, type))])].sort();

/** Says why the event of a step cannot come yet. Undefined if it can, or if the step has no such event. */
export function whyKeptBack(app: App, { released }: AppState, step: AppStep): string | undefined {
  const member = app.members.get(('on' in step ? step.on : undefined) ?? app.main.name);
  const onlyAfter = member?.payloads.options?.onlyAfter;
  const type = onlyAfter && arrivingTypeOf(step);
  if (!member || type === undefined || !eventsKeptBackBy(onlyAfter).includes(type)) return undefined;
  return released.includes(entryOf(member, type)) ? undefined : describeKeptBack(type, onlyAfter);
}
