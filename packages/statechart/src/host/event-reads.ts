import type { AnyStateMachine } from 'xstate';
import { simpleParameterSource } from '../live/needs-actor.ts';

// Detects machines that never read an event's sender and receipt time. Adding those properties costs more than a
// compiled step.

/** Whether a machine may read an event's sender and time. Each is true if the analysis is unsure. */
export interface EventReads {
  readonly from: boolean;
  readonly at: boolean;
}

const known = new WeakMap<AnyStateMachine, EventReads>();

/** Valid only for machines without children, because a child might read a forwarded event. */
export function eventReadsOf(machine: AnyStateMachine): EventReads {
  let reads = known.get(machine);
  if (!reads) {
    const texts = sourcesIn([{ ...machine.config, context: undefined }, machine.implementations]);
    const mayRead = (field: RegExp) =>
      texts.some((text) => passesEventOn(text) || (text.includes('event') && field.test(text)));
    reads = { from: mayRead(/\bfrom\b/), at: mayRead(/\bat\b/) };
    known.set(machine, reads);
  }
  return reads;
}

/**
 * Whether a function may use the event object as a whole, beyond reading fields as in `event.name` or `{ event: {
 * name } }`. A method of the event gets the whole event as `this`.
 */
function passesEventOn(text: string): boolean {
  const parameters = simpleParameterSource(text);
  if (!parameters) return true;
  const body = text.slice(parameters.length);
  return /\bevent\s*:\s*[\w$]/.test(parameters) || /\bevent\b(?!\??\.[\w$]+(?![\w$]|\s*(\?\.)?\())/.test(body);
}

/** Returns the source code of the user's functions, including those stored in XState's built-in actions and guards. */
function sourcesIn(roots: readonly object[]): readonly string[] {
  const texts: string[] = [];
  const parts = new Set<unknown>(roots);
  for (const part of parts) {
    const isBuiltIn = typeof part === 'function' && ('resolve' in part || 'check' in part);
    if (typeof part === 'function' && !isBuiltIn) texts.push(Function.prototype.toString.call(part));
    else if (isBuiltIn) {
      const {
        assignment,
        event,
        expressions = event,
        sendId,
        delay,
        guards,
      } = part as unknown as Record<string, unknown>;
      parts.add([assignment, expressions, sendId, delay, guards]);
    } else if (typeof part === 'object' && part !== null) for (const inner of Object.values(part)) parts.add(inner);
  }
  return texts;
}
