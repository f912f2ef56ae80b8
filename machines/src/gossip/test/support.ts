import type { Address, Message, Protocol } from '@synod/protocol';
import { toReceivedEvent } from '@synod/protocol/internal/define';
import { compile, createEngine, type Effect, type Engine, step } from '@synod/statechart';
import type { AnyMachineSnapshot, EventObject } from 'xstate';
import type { ReplicaContext, ReplicaInput } from '../context.ts';
import type { Delta } from '../messages.ts';
import { replicaProtocol, rumorProtocol } from '../protocol.ts';
import type { RumorContext, RumorInput } from '../rumor-context.ts';

const engines = new Map<Protocol, Engine>();

/** Compiled machines: the same steps, several times faster. */
export const compiled = (protocol: Protocol): Engine => {
  const engine = engines.get(protocol) ?? compile(protocol.machine);
  engines.set(protocol, engine);
  return engine;
};

export const at = (node: number): Address => `gossip@n${node}`;

/** One actor, with the output of each step. */
export class Site<TContext> {
  readonly #engine: Engine;
  readonly self: Address;
  #snapshot: AnyMachineSnapshot;
  readonly #timers = new Map<string, EventObject>();

  constructor(protocol: Protocol, self: Address, input: object) {
    this.#engine = createEngine(protocol.machine);
    this.self = self;
    const first = this.#engine.initial({ self, seed: 1, ...input });
    this.#snapshot = first.snapshot as AnyMachineSnapshot;
    this.#arm(first.effects);
  }

  get context(): TContext {
    return this.#snapshot.context as TContext;
  }

  get value(): unknown {
    return this.#snapshot.value;
  }

  /** Processes an event, and returns the messages and emitted events. */
  take(event: { readonly type: string; readonly [field: string]: unknown }): StepOutput {
    const { snapshot, effects } = step(this.#engine, this.#snapshot, event as EventObject);
    this.#snapshot = snapshot as AnyMachineSnapshot;
    this.#arm(effects);
    return new StepOutput(effects);
  }

  receive(from: Address, message: Message): StepOutput {
    return this.take(toReceivedEvent(message, from, 0) as never);
  }

  /** Fires the site's only timer. */
  tick(): StepOutput {
    const [id, event] = [...this.#timers][0] ?? [];
    if (id === undefined || event === undefined) throw new Error(`${this.self} waits for nothing`);
    this.#timers.delete(id);
    return this.take(event as never);
  }

  get delays(): readonly string[] {
    return [...this.#timers.keys()];
  }

  #arm(effects: readonly Effect[]): void {
    for (const effect of effects) {
      if (effect.kind === 'setTimer') this.#timers.set(effect.id, effect.event);
      if (effect.kind === 'cancelTimer') this.#timers.delete(effect.id);
    }
  }
}

/** The messages and events of one step. */
export class StepOutput {
  readonly sent: readonly { readonly to: Address; readonly message: Message }[];
  readonly emitted: readonly EventObject[];

  constructor(effects: readonly Effect[]) {
    this.sent = effects.flatMap((effect) =>
      effect.kind === 'send' ? effect.to.map((to) => ({ to, message: effect.message })) : [],
    );
    this.emitted = effects.flatMap((effect) => (effect.kind === 'emit' ? [effect.event] : []));
  }

  get messages(): readonly Message[] {
    return this.sent.map(({ message }) => message);
  }

  /** The only message. */
  get message(): Message {
    if (this.messages.length !== 1) throw new Error(`${this.messages.length} messages`);
    return this.messages[0] as Message;
  }

  get types(): readonly string[] {
    return this.messages.map(({ type }) => type);
  }

  /** The codes of the emitted rejections. */
  get codes(): readonly unknown[] {
    return this.emitted.flatMap((event) => ('code' in event ? [event.code] : []));
  }
}

export class Replica extends Site<ReplicaContext> {
  constructor(node: number, input: Partial<ReplicaInput> = {}) {
    super(replicaProtocol, at(node), { jitter: 0, fanout: 0, epoch: 1, peers: [at(1), at(2), at(3)], ...input });
  }

  put(key: string, value: string | null): StepOutput {
    return this.take({ type: 'gossip.put', key, value });
  }

  learn(from: number, ...deltas: readonly Delta[]): StepOutput {
    return this.receive(at(from), { type: 'Delta', deltas } as Message);
  }

  /** The known values of an owner. */
  facts(owner: string): Readonly<Record<string, string>> {
    const life = this.context.lives.get(owner);
    return Object.fromEntries(
      [...(life?.facts ?? [])].flatMap(([key, { value }]) => (value === null ? [] : [[key, value]])).sort(),
    );
  }

  /** The known epoch, version and floor of an owner. */
  version(owner: string): readonly number[] | undefined {
    const life = this.context.lives.get(owner);
    return life && [life.epoch, life.version, life.floor];
  }
}

/** Runs a whole exchange, started by the first replica. Returns the message types in order. */
export function exchange(first: Replica, second: Replica): readonly string[] {
  const types: string[] = [];
  let flying = first.tick().sent.map((each) => ({ ...each, from: first }));
  while (flying.length > 0) {
    const next: typeof flying = [];
    for (const { message, from } of flying) {
      types.push(message.type);
      const to = from === first ? second : first;
      next.push(...to.receive(from.self, message).sent.map((each) => ({ ...each, from: to })));
    }
    flying = next;
  }
  return types;
}

export class RumorSite extends Site<RumorContext> {
  constructor(input: Partial<RumorInput> = {}) {
    super(rumorProtocol, at(1), { peers: [at(1), at(2)], ...input });
  }
}
