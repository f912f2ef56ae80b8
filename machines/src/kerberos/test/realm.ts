import type { Address, Message, Protocol } from '@synod/protocol';
import { seededEntropy, toReceivedEvent, withHostValues } from '@synod/protocol/internal/define';
import { Stepper, validateMessage } from '@synod/protocol/internal/host';
import type { AnyMachineSnapshot, EventObject } from 'xstate';
import type { ClientContext } from '../client-context.ts';
import { specification } from '../index.ts';
import {
  authenticateRequest,
  clientAddress,
  clientMember,
  kdcMembers,
  loginRequest,
  modelKeysFor,
  serviceMember,
} from '../verify/realm.ts';

export const ALICE = clientAddress('alice');

type Fields = Readonly<Record<string, unknown>>;

export interface KerberosEnvelope {
  readonly from: Address;
  readonly to: Address;
  readonly message: Message & Fields;
}

/** Alice, the two servers of a realm, and the services `files` and `mail`. A test decides about time and messages. */
export class Realm {
  /** The time of day of all hosts. */
  now = 1_700_000_000_000;
  readonly flying: KerberosEnvelope[] = [];
  readonly delivered: KerberosEnvelope[] = [];
  readonly emitted: (EventObject & Fields)[] = [];
  readonly #actors = new Map<Address, { stepper: Stepper; snapshot: AnyMachineSnapshot; timer?: EventObject }>();
  #draws = 0;

  /** `inputs` overrides fields of the actors' inputs, by role. */
  constructor(inputs: Readonly<Record<string, object>> = {}) {
    const servers = kdcMembers(modelKeysFor(['alice']), modelKeysFor(['files', 'mail']));
    for (const { address, role, input } of [
      ...servers,
      serviceMember('files'),
      serviceMember('mail'),
      clientMember('alice'),
    ]) {
      const stepper = new Stepper(specification.roles[role] as Protocol);
      const { snapshot } = stepper.start(Stepper.input(address, 1, undefined, { ...input, ...inputs[role] }));
      this.#actors.set(address, { stepper, snapshot });
    }
  }

  get alice(): { readonly value: unknown; readonly context: ClientContext } {
    return this.#actor(ALICE).snapshot;
  }

  #actor(address: Address) {
    const actor = this.#actors.get(address);
    if (!actor) throw new Error(`no ${address}`);
    return actor;
  }

  take({ to, event }: { readonly to: Address; readonly event: EventObject }): this {
    const actor = this.#actor(to);
    const supplier = { entropy: () => seededEntropy(`${this.#draws++}`), wall: () => this.now };
    const step = actor.stepper.take(actor.snapshot, withHostValues(event, actor.stepper.protocol.needs, supplier));
    actor.snapshot = step.snapshot;
    for (const timer of step.timers) if (timer.kind === 'setTimer') actor.timer = timer.event;
    for (const output of step.outputs) {
      if (output.kind === 'emit') this.emitted.push({ ...output.event });
      else this.flying.push({ from: to, to: output.to, message: { ...output.message } });
    }
    return this;
  }

  /** Delivers one message, if its schema allows it. */
  deliver(flying = this.flying.shift() as KerberosEnvelope): this {
    const { error } = validateMessage(this.#actor(flying.to).stepper.protocol, flying.message);
    if (error) throw error;
    this.delivered.push(flying);
    return this.take({ to: flying.to, event: toReceivedEvent(flying.message, flying.from, 0) });
  }

  /** Overwrites `fields` in the next message, and delivers it. */
  tamper(fields: Fields): this {
    const next = this.flying.shift() as KerberosEnvelope;
    return this.deliver({ ...next, message: { ...next.message, ...fields } });
  }

  /** Delivers all messages. Returns their types, separated by spaces, with the error code in place of `KRB_ERROR`. */
  settle(): string {
    const told: unknown[] = [];
    for (let next = this.flying[0]; next; next = this.flying[0]) {
      told.push(next.message.code ?? next.message.type);
      this.deliver();
    }
    return told.join(' ');
  }

  /** The last delivered message of a type. */
  last(type: string): KerberosEnvelope {
    return this.delivered.findLast(({ message }) => message.type === type) as KerberosEnvelope;
  }

  timeout(): this {
    return this.take({ to: ALICE, event: this.#actor(ALICE).timer as EventObject });
  }

  wait(ms: number): this {
    this.now += ms;
    return this;
  }

  setClock(to: Address, offsetMs: number): this {
    return this.take({ to, event: { type: 'kerberos.clock', offsetMs } as EventObject });
  }

  loggedIn(): this {
    this.take(loginRequest('alice')).settle();
    return this;
  }

  use(sname: string): string {
    return this.take(authenticateRequest('alice', sname)).settle();
  }
}
