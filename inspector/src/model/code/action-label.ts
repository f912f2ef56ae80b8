import { implementationName } from '@synod/statechart/internal';
import type { AnyNode } from 'acorn';
import { formatDelay } from '../time-text.ts';
import { fieldNameOf, isContext, onlyExpressionOf, resultsOf, syntaxOf } from './syntax.ts';

/** Names that were read from code. `undefined` stands for a name that only a run can tell. */
type Names = readonly (string | undefined)[];

/** Joins names as in `a, b and c`. Undefined unless all are known. */
function listOf(names: Names, conjunction: string): string | undefined {
  if (names.includes(undefined)) return undefined;
  const others = [...new Set(names)];
  const last = others.pop();
  return others.length > 0 ? `${others.join(', ')} ${conjunction} ${last}` : last;
}

function assignedFields(assignment: unknown): Names {
  if (typeof assignment !== 'function') return Object.keys(Object(assignment));
  const node = syntaxOf(assignment)?.node;
  if (!node) return [];
  // Other statements could change the context, or give its name to another value.
  const copiesContext = (field: AnyNode) =>
    field.type === 'SpreadElement' && isContext(field.argument, node) && onlyExpressionOf(node);
  return resultsOf(node).flatMap((result) =>
    result.type === 'ObjectExpression'
      ? result.properties.filter((field) => !copiesContext(field)).map(fieldNameOf)
      : undefined,
  );
}

const textOf = (value: unknown) => (typeof value === 'string' ? value : undefined);

function eventTypes(event: unknown): Names {
  if (typeof event !== 'function') return [textOf(Object(event).type)];
  const node = syntaxOf(event)?.node;
  return (node ? resultsOf(node) : []).map((result) => {
    if (result.type !== 'ObjectExpression') return undefined;
    // A later spread or computed name may replace the type.
    const last = result.properties.filter((field) => (fieldNameOf(field) ?? 'type') === 'type').pop();
    const isKnown = last?.type === 'Property' && fieldNameOf(last) === 'type';
    return isKnown && last.value.type === 'Literal' ? textOf(last.value.value) : undefined;
  });
}

const phrase = (verb: string, object: unknown) => (typeof object === 'string' ? `${verb} ${object}` : undefined);

function sendingLabel(verb: string, { event, to, delay }: Record<string, unknown>): string {
  const target = to === '#_internal' ? 'itself' : textOf(to)?.replace(/^#_/, '');
  const wait = typeof delay === 'number' ? formatDelay(delay) : delay && (textOf(delay) ?? 'a delay');
  const words = [verb, listOf(eventTypes(event), 'or') ?? 'an event', phrase('to', target), phrase('after', wait)];
  return words.filter(Boolean).join(' ');
}

function inlineLabel(action: Record<string, unknown>): string | undefined {
  switch (action.type) {
    case 'xstate.assign':
      return phrase('sets', listOf(assignedFields(action.assignment), 'and'));
    case 'xstate.raise':
      return sendingLabel('raises', action);
    case 'xstate.sendTo':
      return sendingLabel('sends', action);
    case 'xstate.emit':
      return sendingLabel('emits', action);
    case 'xstate.cancel':
      return phrase('cancels', action.sendId);
    case 'xstate.spawnChild':
      return phrase('spawns', textOf(action.src) ?? action.id);
    case 'xstate.stopChild':
      return phrase('stops', action.actorRef);
    default:
      // JavaScript names an inline function after its property.
      return ['actions', 'entry', 'exit'].includes(implementationName(action)) ? '(inline)' : undefined;
  }
}

/** Says what an inline built-in action does, as in `sets photos`. Any other action has its name. */
export const actionLabel = (action: unknown): string =>
  (typeof action === 'function' && inlineLabel(Object(action))) || implementationName(action);
