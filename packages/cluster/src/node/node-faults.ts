import type { FaultEvent } from '@synod/protocol/internal/trace';
import type { FaultyStorage, FaultyTransport } from '@synod/runtime';
import {
  type Clock,
  createFaultyStorage,
  createFaultyTransport,
  createSkewedClock,
  type Storage,
  type System,
  type Transport,
} from '@synod/runtime';
import type { NodeFaults } from '../launcher/messages.ts';

/**
 * Injects faults into the network, the clock and the disk of this node's process.
 * Accepts faults even before the actor system exists.
 */
export class NodeFaultInjector {
  clock = createSkewedClock();
  #faults: NodeFaults | undefined;
  #transport: FaultyTransport | undefined;
  #storage: FaultyStorage | undefined;
  #system: System | undefined;

  /** Wraps the transport and applies the current faults. */
  wrap(inner: Transport): FaultyTransport {
    this.#transport = createFaultyTransport(inner);
    if (this.#faults) this.#transport.setFaults(this.#faults.network);
    return this.#transport;
  }

  /** Wraps the storage and applies the current faults. */
  wrapStorage(inner: Storage): FaultyStorage {
    this.#storage = createFaultyStorage(inner);
    this.#storage.setFaults(this.#faults?.disk ?? {});
    return this.#storage;
  }

  /** Bases `clock` on another clock, and applies the current faults. */
  wrapClock(inner: Clock): Clock {
    const { rate } = this.clock;
    this.clock = createSkewedClock(inner);
    this.clock.skew({ rate });
    return this.clock;
  }

  /** Records fault events in the trace of `system` from now on. */
  traceIn(system: System): void {
    this.#system = system;
  }

  /** Replaces the faults. `told`: the event for the trace. */
  put(faults: NodeFaults, told?: FaultEvent): void {
    const { network, rate, jumpMs, disk } = faults;
    this.#faults = faults;
    this.#transport?.setFaults(network);
    this.#storage?.setFaults(disk);
    if (rate !== this.clock.rate || jumpMs > 0) this.clock.skew({ rate, jumpMs });
    if (told) this.#system?.fault(told);
  }
}
