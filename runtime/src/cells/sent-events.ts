import type { PromiseStart, StepTransaction } from '@synod/statechart/internal/host';
import type { EventObject } from 'xstate';

/** An event that a promise or callback has sent to its machine. It has no step while it waits in the mailbox. */
interface SentEvent {
  step?: StepTransaction;
}

export interface DrivenPromise extends PromiseStart {
  /** The last event that any effect has sent. Once it is stored, all earlier ones are. */
  lastEvent(): SentEvent | undefined;
}

const isOfApp = ({ type }: EventObject): boolean => !String(type).startsWith('xstate.');

/** Follows the events that the effects of one machine send to it, so that a promise can tell whether any was lost. */
export class SentEvents {
  last: SentEvent | undefined;

  /** Notes an event that may have to wait, and returns the function that takes its step. */
  request(take: () => StepTransaction, event: EventObject): () => StepTransaction {
    if (!isOfApp(event)) return take;
    const sent: SentEvent = {};
    this.last = sent;
    return () => {
      sent.step = take();
      return sent.step;
    };
  }

  /** Notes the events that effects have sent as they started. These overtake the waiting ones. */
  started(step: StepTransaction): void {
    const isAnyWaiting = this.last && !this.last.step;
    if (!isAnyWaiting && step.triggers.some(({ event }) => isOfApp(event))) this.last = { step };
  }
}
