import { type Address, address, type Message } from '@synod/protocol';
import { singletonNodeOf } from '@synod/protocol/internal/define';
import { internalsOf, type SingletonAccess } from '@synod/runtime/internal/hosting';
import { concat, defer, filter, NEVER } from 'rxjs';
import { routeFullError } from './singleton-route.ts';
import { askSingleton, type SingletonDeps } from './singletons.ts';

/** Lets the actors of this node use `singletonAddress`, and connects the routes to those of the other nodes. */
export function offerSingletons(parts: Pick<SingletonDeps, 'system' | 'clock' | 'routes'>, coordination: string): void {
  const { system, routes } = parts;
  const { singletons, loaders, isStopping } = internalsOf(system);
  const presentOf = (name: string): Address => routes.to(name).address$.value ?? address(name, system.node);
  const access: SingletonAccess = {
    send: (name, from, message) => routes.to(name).send(from, message),
    submit(name, message) {
      const route = routes.to(name);
      if (route.address$.value !== null || typeof message?.type !== 'string')
        return system.send(presentOf(name), message);
      if (route.isFull) throw routeFullError(name);
      route.send(address('system', system.node), message);
    },
    async ask(name, message, options) {
      const { address$ } = routes.to(name);
      // The route is dropped while nothing subscribes to it.
      const kept = address$.subscribe();
      try {
        return await askSingleton<Message>(parts, { address$, present: () => presentOf(name) }, message, options);
      } finally {
        kept.unsubscribe();
      }
    },
    // The end of this node's coordination says nothing about the singleton, so it must not fire or finish a watch.
    address$: (name) =>
      concat(
        defer(() => routes.to(name).address$),
        NEVER,
      ).pipe(filter(() => !routes.isClosed && !isStopping())),
  };
  const key = singletonNodeOf(coordination);
  singletons.coordinations.set(key, access);
  // Closed routes still hand back late messages, until a new coordination has this name.
  loaders.add((actor, stray) => singletons.coordinations.get(key) === access && routes.take(actor, stray));
}
