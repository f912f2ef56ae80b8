import { redactValue } from '@synod/protocol/internal/secrets';
import { RECORD_KIND_CODES } from '../system/read.ts';
import { sendsOfStep } from './effects.ts';
import { describeInterruption } from './interruption.ts';
import type { Narrator } from './narrator.ts';
import { phrasebookOf } from './phrasebook.ts';
import { joinWithAnd } from './phrases.ts';

/** Maximum number of steps listed for a message that waited for the disk, and of unhandled messages. */
const MAX_LISTED = 2;

/** Whether a record is a step that took no transition. */
const isUnhandled = ({ trace }: Narrator, index: number): boolean =>
  trace.kind(index) === 'transition' && trace.taken(index).length === 0;

/** The arrival record of a step's event; -1 if there is none. A step that throws is recorded as its actor's crash. */
function arrivalOf({ trace, wording }: Narrator, index: number): number {
  const { receive, deliver, transition } = RECORD_KIND_CODES;
  if (trace.kind(index) === 'transition') return wording.before(index, receive);
  const record = trace.peekRecord(index);
  if (record.type !== 'crash' || !record.actor) return -1;
  const delivery = wording.before(index, deliver);
  return delivery > wording.before(index, transition) ? delivery : -1;
}

/** The `send` record of the message that a step received. */
export function messageOf(narrator: Narrator, index: number): number | undefined {
  const { trace } = narrator;
  const arrival = arrivalOf(narrator, index);
  return [arrival < 0 ? -1 : trace.link(arrival)].find((send) => send >= trace.first);
}

/** A sentence about a step that threw. Undefined for any other record, such as an injected crash. */
export function describeFailedStep(narrator: Narrator, index: number): string | undefined {
  const { trace, wording } = narrator;
  const record = trace.peekRecord(index);
  if (record.type !== 'crash' || !record.actor || !record.reason) return undefined;
  const send = messageOf(narrator, index);
  const trigger =
    send === undefined ? '' : `receives ${trace.label(send)} from ${wording.named(trace.actor(send))} and `;
  return `${wording.named(record.actor)} ${trigger}fails with "${redactValue(record.reason)}".`;
}

/** A request or timeout that causes no transition explains nothing, unless a guard refused it. */
export const isRelevant = (narrator: Narrator, index: number): boolean =>
  !isUnhandled(narrator, index) || messageOf(narrator, index) !== undefined || describeRefusal(narrator, index) !== '';

/** The same actor's last relevant step before a record; -1 if there is none. */
export function previousStep(narrator: Narrator, index: number): number {
  let step = index;
  do step = narrator.wording.before(step, RECORD_KIND_CODES.transition);
  while (step >= 0 && !isRelevant(narrator, step));
  return step;
}

/**
 * The step that sent a message in a simulation. The trace does not name it if the message waited for the disk. The
 * result is then the sender's last steps since its previous write.
 */
export function sendingSteps(narrator: Narrator, send: number): number[] {
  const { trace, wording } = narrator;
  const { transition, durable, spawn } = RECORD_KIND_CODES;
  let step = wording.before(send, transition);
  if (step >= 0 && [...sendsOfStep(trace, step)].includes(send)) return [step];
  let write = wording.before(send, durable);
  while (write > step) write = wording.before(write, durable);
  const since = Math.max(write, wording.before(send, spawn));
  const steps: number[] = [];
  for (; step > since && steps.length < MAX_LISTED; step = wording.before(step, transition))
    if (!isUnhandled(narrator, step)) steps.push(step);
  return steps;
}

/** The last steps before `end` in which a message, other than a duplicate, caused no transition. */
export function unhandledMessages(narrator: Narrator, end: number): number[] {
  const { trace, wording } = narrator;
  const steps: number[] = [];
  for (let at = end - 1; at >= trace.first && steps.length < MAX_LISTED; at--) {
    if (isUnhandled(narrator, at) && messageOf(narrator, at) !== undefined && !wording.isOnDuplicate(at))
      steps.push(at);
  }
  return steps;
}

/** A clause naming the guards that refused a step's event. Empty if the step took a transition or asked no guard. */
function describeRefusal({ trace, wording }: Narrator, index: number): string {
  const record = trace.peekRecord(index);
  const chart = wording.actorOf(trace.actor(index))?.chart;
  if (!chart || record.type !== 'transition' || record.transitions.length > 0) return '';
  // A guard is recorded after its conditions. The guard of an eventless transition does not judge the event.
  const guards = new Map(record.guards?.map(({ transition, condition }) => [transition, condition]));
  const refusing = [...guards].filter(([ref]) => phrasebookOf(chart).isOnEvent(ref));
  const names = [...new Set(refusing.map(([, name]) => `“${name}”`))];
  if (names.length === 0) return '';
  if (names.length > MAX_LISTED) return ', but its guards refuse it';
  return names.length > 1
    ? `, but the guards ${joinWithAnd(names)} refuse it`
    : `, but the guard ${names[0]} refuses it`;
}

/** Describes a network fault, crash or guard that affected a step, unless the step's sentence mentions it. */
export function describeCircumstance(narrator: Narrator, index: number, text: string): string {
  const { trace, wording } = narrator;
  if (trace.kind(index) !== 'transition') return describeInterruption(narrator, index);
  return wording.isOnDuplicate(index) && !text.includes('a duplicate')
    ? `, on a duplicate of ${trace.label(index)}`
    : describeRefusal(narrator, index);
}
