import { processWide } from '../base/copies.ts';
import { SynodError } from '../base/errors.ts';
import { markHostReader } from './host-reader.ts';
import type { Address } from './message.ts';

/** Where a machine runs. Its children share its place. */
export interface ActorPlace {
  readonly address: Address;
  readonly seed: number;
}

/** What the functions and actors of a machine can learn from the code that runs it. */
export interface MachineHost {
  /** Unset for an entity, which moves between nodes, and whose steps must not depend on one. */
  readonly place?: ActorPlace | undefined;
  /** What `fromAsk`, `fromWatch` and `fromRegistry` call. Unset without a system. */
  readonly services?: object;
}

/** The key of the host in XState's system of a machine. */
const HOST = Symbol.for('synod.host');

/** XState's `self`, as the functions of a machine get it. */
export type Self = { readonly system: object };

/** The field exists from the start, because a check reuses a process only if its globals are unchanged. */
const simulated = /* @__PURE__ */ processWide<{ place: ActorPlace | undefined }>('simulatedPlace', () => ({
  place: undefined,
}));

export function setHost(system: object, host: MachineHost): void {
  (system as { [HOST]?: MachineHost })[HOST] = host;
}

export const hostOf = (self: Self | undefined): MachineHost | undefined =>
  (self?.system as { [HOST]?: MachineHost } | undefined)?.[HOST];

/** Runs `work` so that each machine without a host has this place. Checks and generated tests use it. */
export function withPlace<T>(place: ActorPlace | undefined, work: () => T): T {
  const outer = simulated.place;
  simulated.place = place;
  try {
    return work();
  } finally {
    simulated.place = outer;
  }
}

function placeOf(self: Self, name: string): ActorPlace {
  const place = hostOf(self)?.place ?? simulated.place;
  if (place) return place;
  throw new SynodError(
    'HOST_REQUIRED',
    `${name}(self) works only in a machine that system.spawn has started; in an entity or under createActor, pass the value in the input.`,
  );
}

/**
 * The address at which a machine receives messages: `context: ({ self }) => ({ me: addressOf(self) })`.
 * For a child, it is the address of its root machine.
 * @throws SynodError `HOST_REQUIRED` unless `system.spawn` has started the machine.
 */
export const addressOf: (self: Self) => Address = /* @__PURE__ */ markHostReader(
  'self',
  (self: Self) => placeOf(self, 'addressOf').address,
);

/**
 * A seed for `nextRandom`, derived from the system's `seed`. It differs between actors, and their children share it.
 * @throws SynodError `HOST_REQUIRED` unless `system.spawn` has started the machine.
 */
export const seedOf: (self: Self) => number = /* @__PURE__ */ markHostReader(
  'self',
  (self: Self) => placeOf(self, 'seedOf').seed,
);
