import type { AnyActorLogic, AnyStateMachine } from 'xstate';

/** Thrown for a named guard or delay without an implementation. */
export class MissingImplementation extends Error {
  readonly what: 'guard' | 'delay';
  readonly part: string;

  constructor(what: 'guard' | 'delay', part: string) {
    super(`The ${what} "${part}" is not implemented.`);
    this.what = what;
    this.part = part;
  }
}

interface Implementations {
  actors: Readonly<Record<string, unknown>>;
  delays: Readonly<Record<string, unknown>>;
}

/** Makes a missing delay throw; XState would silently skip the wait. It modifies the machine, so pass a copy. */
export function forbidMissingDelays(copy: AnyStateMachine): void {
  const implementations = copy.implementations as Implementations;
  implementations.delays = new Proxy(implementations.delays, {
    get: (given, name) => {
      if (typeof name === 'string' && !(name in given)) throw new MissingImplementation('delay', name);
      return given[name as string];
    },
  });
}

/** Uses `standIn` for named actors without an implementation. It modifies the machine, so pass a copy. */
export function supplyActors(copy: AnyStateMachine, standIn: AnyActorLogic): void {
  const implementations = copy.implementations as Implementations;
  implementations.actors = new Proxy(implementations.actors, {
    get: (given, name) => (typeof name === 'string' && !(name in given) ? standIn : given[name as string]),
  });
}
