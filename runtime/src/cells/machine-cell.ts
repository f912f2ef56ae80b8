import { type Address, type Message, type Protocol, senderOf, withSender } from '@synod/protocol';
import { isAddress } from '@synod/protocol/internal/define';
import type { MessageValidation, TimerEffect } from '@synod/protocol/internal/host';
import type { Effect, Engine, Step } from '@synod/statechart';
import { setDueTime, withReceipt } from '@synod/statechart/internal';
import { schemasOf, withWallClock } from '@synod/statechart/internal/host';
import type { AnyMachineSnapshot, AnyStateMachine, EventObject } from 'xstate';
import { wallClockOf, wallTime } from '../clock.ts';
import type { CellHost } from '../host.ts';
import type { MailboxEntry } from '../mailbox.ts';
import { ProtocolCell } from './protocol-cell.ts';
import type { RecordedActor } from './recorded-actor.ts';
import type { CellOptions } from './types.ts';
import { validateEvent } from './validate-event.ts';

/** Runs an app's machine with the compiled engine. */
export class MachineCell extends ProtocolCell {
  override readonly isProtocol = false;
  readonly #schemas = schemasOf(this.protocol.machine);
  /** The id in the chart of each running timer, by its unique key. */
  readonly #ids = new Map<string, string>();
  /**
   * For each timer id, the key of the timer that `cancel` stops. As in XState, it is the last one set, until any
   * timer with that id fires.
   */
  readonly #cancellable = new Map<string, string>();
  #count = 0;

  constructor(host: CellHost, address: Address, engine: Engine, options: CellOptions) {
    const wall = wallClockOf(host.clock);
    super(host, address, bareProtocol(engine.machine), options, {
      machine: engine.machine,
      initial: (input) =>
        asStepOfApp(
          host,
          withWallClock(wall, () => engine.initial(input)),
        ),
      step: (snapshot, event, taken, asked) =>
        asStepOfApp(
          host,
          withWallClock(wall, () => engine.step(snapshot, event, taken, asked)),
          senderOf(event),
        ),
    });
  }

  override validate(message: Message): MessageValidation {
    return validateEvent(message);
  }

  protected override begin(): void {
    const parsed = this.#schemas ? this.#schemas.parseInput(this.address, this.input) : this.input;
    const input = parsed as CellOptions['input'];
    this.beginWith({ ...input }, this.stepper.start(input));
  }

  protected override arm(timer: TimerEffect): void {
    const { id } = timer;
    if (timer.kind === 'cancelTimer') {
      const key = this.#cancellable.get(id);
      if (key === undefined) return;
      this.#forget(key);
      return super.arm({ ...timer, id: key });
    }
    const key = id === '' || this.#ids.has(id) ? `${id || timer.event.type} (${++this.#count})` : id;
    this.#ids.set(key, id);
    if (id !== '') this.#cancellable.set(id, key);
    super.arm({ ...timer, id: key });
  }

  protected override take(entry: MailboxEntry): void {
    if (entry.kind === 'timer') this.#forget(entry.id);
    if (entry.kind === 'timer' || !this.#schemas) return super.take(entry);
    let message: Message;
    try {
      message = this.#schemas.parseEvent(this.address, entry.message);
    } catch (error) {
      return this.refuse(entry.message.type, error, entry, false)();
    }
    super.take({ ...entry, message });
  }

  protected override copy(): RecordedActor {
    const actor = super.copy();
    const timers = actor.timers.map((timer) => {
      const id = this.#ids.get(timer.id) as string;
      return { ...timer, id, ...(this.#cancellable.get(id) !== timer.id && { replaced: true }) };
    });
    return { ...actor, timers };
  }

  protected override release(): void {
    super.release();
    this.#ids.clear();
    this.#cancellable.clear();
  }

  #forget(key: string): void {
    this.#cancellable.delete(this.#ids.get(key) as string);
    this.#ids.delete(key);
  }

  protected override eventOf(entry: MailboxEntry, at: number): EventObject {
    if (entry.kind !== 'timer') return withReceipt(entry.message, entry.from, at);
    return setDueTime(withSender(entry.event, senderOf(entry.event), at), wallTime(this.host.clock));
  }
}

/**
 * Repairs an app's malformed `send` effect by dropping the invalid addresses of its list. If nothing can be sent, it
 * is emitted as an ordinary event.
 */
export function normaliseAppEffect(effect: Effect): Effect {
  if (effect.kind !== 'send' || !effect.unfit) return effect;
  const to = typeof effect.message?.type === 'string' && Array.isArray(effect.to) ? effect.to.filter(isAddress) : [];
  return to.length > 0 ? { ...effect, to } : { kind: 'emit', event: effect.unfit };
}

/** @throws the error of the machine, or of a message that cannot be sent. */
function asStepOfApp(host: CellHost, step: Step<AnyMachineSnapshot>, caller?: Address): Step<AnyMachineSnapshot> {
  const { snapshot, effects } = step;
  if (snapshot.status === 'error') throw snapshot.error;
  const hasUnfit = effects.some((effect) => effect.kind === 'send' && effect.unfit);
  const fit = hasUnfit ? { snapshot, effects: effects.map(normaliseAppEffect) } : step;
  for (const effect of fit.effects)
    if (effect.kind === 'send') for (const to of effect.to) host.checkSend(to, effect.message, caller);
  return fit;
}

const protocols = new WeakMap<AnyStateMachine, Protocol>();

/** A machine as a protocol without schemas, durable fields or properties. */
export function bareProtocol(machine: AnyStateMachine): Protocol {
  const protocol = protocols.get(machine) ?? { name: 'machine', machine, messages: {}, durable: [], properties: [] };
  protocols.set(machine, protocol);
  return protocol;
}
