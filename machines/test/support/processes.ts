import { type Address, type Message, type NodeView, nodeOf, type Protocol } from '@synod/protocol';
import { toReceivedEvent } from '@synod/protocol/internal/define';
import { durableState } from '@synod/protocol/internal/host';
import type { EventObject } from 'xstate';
import { DrivenMachine, type DrivenStep, engineOf } from './driven.ts';

/** A message in flight. */
export interface InFlightMessage {
  readonly from: Address;
  readonly to: Address;
  readonly message: Message;
}

interface Process {
  readonly protocol: Protocol;
  readonly role: string;
  readonly input: object;
  readonly machine: DrivenMachine;
  up: boolean;
}

/** Actors driven by step() alone: the test controls messages and timeouts, and a crash leaves what is durable. */
export class ScriptedProcesses {
  readonly #processes = new Map<Address, Process>();
  /** The undelivered messages, oldest first. */
  flying: InFlightMessage[] = [];
  /** How many messages were sent. */
  sent = 0;

  protected add(address: Address, role: string, protocol: Protocol, input: object, recovered: object = {}): void {
    const all = { self: address, seed: 1, recovered, ...input };
    const machine = new DrivenMachine(engineOf(protocol.machine), all);
    this.#processes.set(address, { protocol, role, input, machine, up: true });
    this.#post(address, machine.started);
  }

  #process(address: Address): Process {
    const process = this.#processes.get(address);
    if (!process) throw new Error(`no ${address}`);
    return process;
  }

  #post(from: Address, { sends }: DrivenStep): void {
    this.flying.push(...sends.map((each) => ({ from, ...each })));
    this.sent += sends.length;
  }

  /** Delivers an event to a running process. */
  take(address: Address, event: EventObject): void {
    const { up, machine } = this.#process(address);
    if (up) this.#post(address, machine.tell(event));
  }

  request(address: Address, type: string): void {
    this.take(address, { type, at: 0 } as EventObject);
  }

  receive(from: Address, to: Address, message: Message): void {
    this.take(to, toReceivedEvent(message, from, 0));
  }

  /** Delivers the messages that `wanted` selects, including those sent in response. */
  settle(wanted: (flying: InFlightMessage) => boolean = () => true): void {
    for (let at = this.flying.findIndex(wanted); at >= 0; at = this.flying.findIndex(wanted)) {
      const [{ from, to, message }] = this.flying.splice(at, 1) as [InFlightMessage];
      this.receive(from, to, message);
    }
  }

  /** Fires the only running timer of that delay. */
  timeout(address: Address, delay: string): void {
    const { up, machine } = this.#process(address);
    if (up) this.#post(address, machine.fire(delay));
  }

  crash(address: Address): void {
    this.#process(address).up = false;
  }

  restart(address: Address): void {
    const { role, protocol, input, machine } = this.#process(address);
    this.add(address, role, protocol, input, durableState(protocol.durable, machine.context));
  }

  /** State values by address, written as `wait.following`. */
  get states(): Readonly<Record<string, string>> {
    return Object.fromEntries(
      [...this.#processes].map(([address, { machine }]) => [address, told(machine.snapshot.value)]),
    );
  }

  get views(): readonly NodeView[] {
    return [...this.#processes].map(
      ([
        actor,
        {
          role,
          up,
          machine: { snapshot },
        },
      ]) => ({
        node: nodeOf(actor),
        actor,
        role,
        up,
        value: snapshot.value,
        context: snapshot.context,
      }),
    );
  }
}

const told = (value: unknown): string =>
  typeof value === 'string'
    ? value
    : Object.entries(value as object)
        .map(([key, inner]) => `${key}.${told(inner)}`)
        .join();
