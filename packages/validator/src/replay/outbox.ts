import type { Address } from '@synod/protocol';
import {
  type ActorOutput,
  applyDurable,
  type DurableChange,
  type DurableState,
  isSentBeforeDurable,
} from '@synod/protocol/internal/host';
import { durableRecord, plainJson } from '@synod/protocol/internal/trace';
import { Mismatch } from '../misfit.ts';
import { jsonDifference, sameJson, shortValueText } from '../same.ts';
import type { TraceRecordOf } from './records.ts';

interface Entry {
  readonly changes: readonly DurableChange[] | undefined;
  written: boolean;
  readonly outputs: ActorOutput[];
}

/** Tracks one actor's durable state, and the writes and outputs that the trace has yet to show. */
export class OutboxTracker {
  readonly #self: Address;
  #entries: Entry[] = [];
  /** Outputs that are sent without waiting for the disk. */
  #early: ActorOutput[] = [];
  /** The state that is known to be durable; undefined until the trace shows it. */
  #stable: DurableState | undefined;
  /**
   * Whether steps taken before tracing began may still have pending writes or outputs. Cleared by the first match
   * with a recorded step.
   */
  #isOpen = false;

  constructor(self: Address) {
    this.#self = self;
  }

  /** Queues a step's writes and outputs. */
  push(changes: readonly DurableChange[] | undefined, outputs: readonly ActorOutput[]): void {
    const late = outputs.filter((output) => !isSentBeforeDurable(output));
    if (changes || late.length > 0) this.#entries.push({ changes, written: !changes, outputs: late });
    if (late.length < outputs.length) this.#early.push(...outputs.filter(isSentBeforeDurable));
  }

  /** Begins an incarnation with this durable state. */
  begin(stable: DurableState | undefined, isOpen: boolean): void {
    this.#stable = stable;
    this.#isOpen = isOpen;
    this.#entries = [];
    this.#early = [];
  }

  /**
   * Yields each state that the disk may hold after a crash now. Writes become durable in order, and the trace may lack
   * the last ones.
   */
  *recoverableStates(): Generator<DurableState> {
    if (!this.#stable) return;
    let state = this.#stable;
    yield state;
    for (const { changes, written } of this.#entries) {
      if (!changes || written) continue;
      state = applyDurable(state, changes);
      yield state;
    }
  }

  /** Matches a `durable` record. Returns false if no write is pending. */
  durable({ fields }: TraceRecordOf<'durable'>): boolean {
    const entry = this.#entries.find(({ written }) => !written);
    if (!entry?.changes) return this.#isOpen;
    const expected = durableRecord(this.#self, entry.changes).fields;
    const fits = sameJson(fields, expected);
    if (!fits && this.#isOpen) return true;
    if (!fits)
      throw new Mismatch(
        'DURABLE_DIFFERS',
        `${this.#self} makes ${shortValueText(fields)} durable, but its step wrote ${shortValueText(expected)}.`,
        { actor: this.#self, told: shortValueText(fields), machine: shortValueText(expected) },
      );
    entry.written = true;
    this.#isOpen = false;
    this.#stable = this.#stable && applyDurable(this.#stable, entry.changes);
    this.#tidy();
    return true;
  }

  /**
   * Matches a recorded output, and returns the machine's equal output, or undefined if a step before the trace may have
   * produced it. With `held`, earlier outputs may still be delayed.
   */
  matchOutput(output: ActorOutput, held: boolean): ActorOutput | undefined {
    const early = this.#early.findIndex((each) => sameOutput(each, output));
    if (early === 0 || (early > 0 && held)) return this.#early.splice(early, 1)[0];
    let waits = false;
    let expected = this.#early[0];
    if (expected && !held) throw this.#differs(output, expected);
    for (const { written, outputs } of this.#entries) {
      waits ||= !written;
      for (const [index, each] of outputs.entries()) {
        expected ??= each;
        if (!sameOutput(each, output)) {
          if (held || this.#isOpen) continue;
          throw this.#differs(output, each);
        }
        if (waits) throw this.#tooEarly(output);
        this.#isOpen = false;
        outputs.splice(index, 1);
        this.#tidy();
        return each;
      }
    }
    if (this.#isOpen) return undefined;
    if (expected) throw this.#differs(output, expected);
    throw this.#unexpected(output);
  }

  /** Returns the first output that is overdue, if any. */
  missing(): ActorOutput | undefined {
    if (this.#early[0] || this.#isOpen) return this.#early[0];
    for (const { written, outputs } of this.#entries) {
      if (!written) return undefined;
      if (outputs[0]) return outputs[0];
    }
    return undefined;
  }

  #tidy(): void {
    let done = 0;
    for (const { written, outputs } of this.#entries) {
      if (!written || outputs.length > 0) break;
      done++;
    }
    if (done > 0) this.#entries.splice(0, done);
  }

  #unexpected(output: ActorOutput): Mismatch {
    return new Mismatch(
      output.kind === 'send' ? 'SEND_DIFFERS' : 'EMIT_DIFFERS',
      `${this.#self} ${describeOutput(output)}, but none of its steps does so.`,
      { actor: this.#self, told: shortValueText(plainJson(output, {})) },
    );
  }

  #tooEarly(output: ActorOutput): Mismatch {
    return new Mismatch(
      'SENT_BEFORE_DURABLE',
      `${this.#self} ${describeOutput(output)} before the writes of its step, or of an earlier one, are durable.`,
      { actor: this.#self, told: shortValueText(output) },
    );
  }

  #differs(recorded: ActorOutput, expected: ActorOutput): Mismatch {
    const where =
      recorded.kind === expected.kind ? jsonDifference(plainJson(recorded, {}), plainJson(expected, {})) : undefined;
    return new Mismatch(
      recorded.kind === 'send' ? 'SEND_DIFFERS' : 'EMIT_DIFFERS',
      `${this.#self} ${describeOutput(recorded)}, but its machine next ${describeOutput(expected)}${where ? `; they differ in "${where.path}"` : ''}.`,
      {
        actor: this.#self,
        told: shortValueText(plainJson(recorded, {})),
        machine: shortValueText(plainJson(expected, {})),
      },
    );
  }
}

export const describeOutput = (output: ActorOutput): string =>
  output.kind === 'send' ? `sends ${output.message.type} to ${output.to}` : `emits ${output.event.type}`;

function sameOutput(a: ActorOutput, b: ActorOutput): boolean {
  if (a.kind === 'send')
    return b.kind === 'send' && a.to === b.to && sameJson(plainJson(a.message, {}), plainJson(b.message, {}));
  return b.kind === 'emit' && sameJson(plainJson(a.event, {}), plainJson(b.event, {}));
}
