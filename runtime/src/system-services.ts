import { type Message, SynodError } from '@synod/protocol';
import type { SystemServices } from '@synod/protocol/internal/define';
import { Observable } from 'rxjs';
import type { TrackedAskOptions } from './asks.ts';
import type { System } from './system.ts';
import { RequestDelivery } from './transport/delivery.ts';

/**
 * Serves the actors of `fromAsk`, `fromWatch` and `fromRegistry`. A stopping system tells them nothing more, because a
 * persisted machine would store the stop as a failed request or an ended actor.
 */
export function servicesOf(system: System, isStopping: () => boolean): SystemServices {
  const untilStop = <T, E>(source: Observable<T>, toEvent: (value: T) => E) =>
    new Observable<E>((subscriber) =>
      source.subscribe({
        next: (value) => isStopping() || subscriber.next(toEvent(value)),
        error: (error) => isStopping() || subscriber.error(error),
        complete: () => isStopping() || subscriber.complete(),
      }),
    );
  return {
    async ask({ to, message, timeoutMs }, signal) {
      // The messages of the step that has started the actor leave first.
      await undefined;
      signal.throwIfAborted();
      const options: TrackedAskOptions = {
        ...(timeoutMs !== undefined && { timeoutMs }),
        delivery: new RequestDelivery(),
        signal,
      };
      return system.ask(to, message, options).catch((error) => {
        if (isStopping()) return new Promise<Message>(() => {});
        throw error;
      });
    },
    watch: (actor) => untilStop(system.watch(actor), (terminated) => terminated),
    follow(name) {
      if (!system.cluster) throw membershipRequired(system.node);
      return untilStop(system.cluster.registry.changes$(name), (actors) => ({ type: 'RegistryChanged', name, actors }));
    },
  };
}

const membershipRequired = (node: string) =>
  new SynodError(
    'MEMBERSHIP_REQUIRED',
    `fromRegistry needs the registry of a cluster, but the node ${node} is no member of one; pass the option membership to createSystem.`,
  );
