import { type Address, nodeOf } from '@synod/protocol';
import type { DrivenStep, DrivenTypes } from './driven.ts';

export const client: Address = 'client@c1';

/** A message in flight. */
export interface ScriptedEnvelope<T extends DrivenTypes> {
  readonly from: Address;
  readonly to: Address;
  readonly message: T['incoming'] | T['outgoing'];
}

/** A cluster in one synchronous loop: the test says which message is delivered or lost, and which node crashes. */
export abstract class ScriptedCluster<T extends DrivenTypes> {
  /** Messages in flight, the oldest first. */
  network: readonly ScriptedEnvelope<T>[] = [];
  /** The messages that the client has received. */
  readonly replies: ScriptedEnvelope<T>[] = [];
  protected readonly down = new Set<string>();
  readonly #at: (node: string) => Address;
  #isolated: readonly string[] = [];

  /** `at` gives the address of a node's actor. */
  constructor(at: (node: string) => Address) {
    this.#at = at;
  }

  /** Delivers a message to a node that is up and connected. */
  protected abstract receive(node: string, letter: ScriptedEnvelope<T>): void;

  isUp = (node: string): boolean => !this.down.has(node);

  /** Hands a client's message directly to `node`. */
  ask(node: string, message: T['incoming'], from: Address = client): void {
    this.#hand({ from, to: this.#at(node), message });
  }

  /** Delivers the message at `index`. */
  deliver(index = 0): void {
    const letter = this.network[index];
    if (!letter) return;
    this.network = this.network.toSpliced(index, 1);
    this.#hand(letter);
  }

  /** Delivers the messages that `which` chooses, oldest first, until there is no such message. */
  settle(which: (letter: ScriptedEnvelope<T>) => boolean = () => true): void {
    for (let letters = 0; letters < 10_000; letters++) {
      const index = this.network.findIndex(which);
      if (index < 0) return;
      this.deliver(index);
    }
    throw new Error('10,000 letters, and no end: do two nodes answer each other for ever?');
  }

  drop(which: (letter: ScriptedEnvelope<T>, index: number) => boolean = () => true): void {
    this.network = this.network.filter((letter, index) => !which(letter, index));
  }

  duplicate(index: number): void {
    const letter = this.network[index];
    if (letter) this.network = [...this.network, letter];
  }

  /** The node loses all but its durable fields. Its messages stay in flight. */
  crash(node: string): void {
    this.down.add(node);
  }

  /** Cuts these nodes off from the network, and reconnects all others. */
  isolate(...nodes: readonly string[]): void {
    this.#isolated = nodes;
  }

  /** Queues the messages of a node's step. */
  protected post(node: string, { sends }: DrivenStep<T>): void {
    const letters = this.#isolated.includes(node) ? [] : sends.map((sent) => ({ from: this.#at(node), ...sent }));
    this.network = [...this.network, ...letters.filter(({ to }) => to !== client)];
    this.replies.push(...letters.filter(({ to }) => to === client));
  }

  #hand(letter: ScriptedEnvelope<T>): void {
    const node = nodeOf(letter.to);
    if (letter.to === client) this.replies.push(letter);
    else if (this.isUp(node) && !this.#isolated.includes(node)) this.receive(node, letter);
  }
}
