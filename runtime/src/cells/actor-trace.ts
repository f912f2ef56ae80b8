import { type Address, actorOf, nodeOf } from '@synod/protocol';
import { ActorObserver, asInspectionEvent } from '@synod/protocol/internal/observer';
import type { TraceEvent } from '@synod/protocol/internal/trace';
import { type HostedActor, startedAmong } from '@synod/statechart/internal/host';
import type { EventObject, InspectionEvent } from 'xstate';
import { describeLogged } from '#platform';
import type { ArrivedMessage } from '../mailbox.ts';
import type { Tracer } from '../tracer.ts';

/** Implements XState's `log` action: writes to the console and to the trace. */
export function runLogAction(tracer: Tracer, actor: Address, values: readonly unknown[]): void {
  // biome-ignore lint/suspicious/noConsole: this is what the machine's author asks for
  console.log(...values);
  const text = values.map((item) => (typeof item === 'string' ? item : describeLogged(item))).join(' ');
  tracer.record({ type: 'note', actor, text });
}

/** Records what a machine and its children do. A cell creates it when the trace gets a subscriber. */
export class ActorTrace {
  readonly observer: ActorObserver;
  readonly #tracer: Tracer;
  /** The last message taken from the mailbox, with its id and sender. */
  #origin: { readonly event: EventObject; readonly id: string; readonly from: Address } | undefined;

  /** `running`: the machine, if it has already started. */
  constructor(tracer: Tracer, address: Address, recovered: boolean, running?: HostedActor) {
    this.#tracer = tracer;
    this.observer = new ActorObserver(nodeOf(address), {
      get watched() {
        return tracer.watched;
      },
      record: (event) => tracer.record(event),
      messageId: () => tracer.idOf(tracer.tick()),
      system: {
        name: actorOf(address),
        recovered,
        originOf: (event) => (event === this.#origin?.event ? this.#origin : undefined),
      },
    });
    for (const actor of startedAmong(running?.living ?? []))
      this.observer.adopt(actor as never, actor.options.parent as never);
  }

  present(): Iterable<TraceEvent> {
    return this.observer.present();
  }

  /** Remembers the id and sender of the message that the machine is about to handle as `event`. */
  taking(event: EventObject, { id, from }: ArrivedMessage): void {
    this.#origin = { event, id: this.#tracer.idOf(id), from };
  }

  inspect(event: InspectionEvent): void {
    this.observer.next(asInspectionEvent(event));
  }
}
