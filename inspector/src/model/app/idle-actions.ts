import type { IdleActionRecord } from '@synod/protocol/internal/trace';
import { joinWithAnd } from '../narrator/phrases.ts';
import { previewOf } from '../values/shape.ts';
import { isTaggedValue } from './values.ts';

/** A running child, with the id that `stopChild` needs for it. */
function childText(child: unknown): string {
  if (!isTaggedValue(child) || child.$ !== 'actor') return previewOf(child);
  const { text: id, name = id } = child;
  return name === id ? name : `${name} (id "${id}")`;
}

/** A few words for the list about an action that had no effect. */
export const idleSummary = ({ action }: IdleActionRecord): string =>
  action === 'stopChild' ? 'stopChild stopped nobody' : 'cancel found no timer';

/** Explains why an action had no effect. */
export function idleSentences(idle: IdleActionRecord): string {
  const { action, given, running } = idle;
  if (given === undefined) return `${idleSummary(idle)}.`;
  const call = `${action}(${previewOf(given)})`;
  if (action !== 'stopChild') return `${call} had no effect: no pending timer of this actor has that id.`;
  const children = Array.isArray(running) ? running.map(childText) : [];
  const rest = children.length > 0 ? `Running children: ${joinWithAnd(children)}.` : 'No child is running.';
  return `${call} stopped nobody.${Array.isArray(running) ? ` ${rest}` : ''}`;
}
