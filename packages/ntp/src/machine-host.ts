import type { NtpContext, NtpInput } from '@synod/machines/internal/ntp';
import { ntp } from '@synod/machines/ntp';
import type { Address, Message, Protocol } from '@synod/protocol';
import { toTimedEvent } from '@synod/protocol/internal/define';
import { Stepper } from '@synod/protocol/internal/host';
import type { Clock, Timer } from '@synod/runtime';
import type { AnyMachineSnapshot, EventObject } from 'xstate';

interface Outputs {
  send(to: Address, message: Message): void;
  emit(event: EventObject): void;
}

/** Runs the machine without an actor system, where time spent in a mailbox would be measured as delay. */
export class NtpMachineHost {
  readonly #stepper = new Stepper(ntp as unknown as Protocol);
  readonly #clock: Clock;
  readonly #outputs: Outputs;
  readonly #timers = new Map<string, Timer>();
  #snapshot: AnyMachineSnapshot;

  constructor(clock: Clock, input: Omit<NtpInput, 'self' | 'seed'>, outputs: Outputs) {
    this.#clock = clock;
    this.#outputs = outputs;
    const started = this.#stepper.start(Stepper.input('ntp@self', 1, undefined, input));
    this.#snapshot = started.snapshot;
    this.#follow(started);
  }

  get context(): NtpContext {
    return this.#snapshot.context;
  }

  take(event: EventObject, at: number): void {
    const step = this.#stepper.take(this.#snapshot, toTimedEvent(event, at));
    this.#snapshot = step.snapshot;
    this.#follow(step);
  }

  stop(): void {
    for (const timer of this.#timers.values()) timer.cancel();
    this.#timers.clear();
  }

  #follow({ timers, outputs }: ReturnType<Stepper['take']>): void {
    for (const effect of timers) {
      this.#timers.get(effect.id)?.cancel();
      if (effect.kind === 'setTimer')
        this.#timers.set(
          effect.id,
          this.#clock.setTimer(() => this.take(effect.event, this.#clock.now()), effect.delayMs),
        );
    }
    for (const output of outputs) {
      if (output.kind === 'send') this.#outputs.send(output.to, output.message);
      else this.#outputs.emit(output.event);
    }
  }
}
