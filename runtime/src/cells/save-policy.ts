import { isSynodError } from '@synod/protocol';
import { describeStoredNaN, type EncoderOptions } from '@synod/statechart/internal/host';
import type { AnyStateMachine } from 'xstate';
import type { CellHost } from '../host.ts';

/** Ever smaller forms of a record. A step is refused for its size only if none of them fits. */
const SMALLER_FORMS: readonly EncoderOptions[] = [
  { errorBytes: 64_000 },
  { errorBytes: 1_000 },
  { errorBytes: 1_000, omitsTraits: true },
];

/**
 * An audit is slow. A machine gets one for its first steps, then at intervals, and when an actor leaves memory.
 * In a large actor, only the last of these looks again at the objects that an audit has seen and no step has changed.
 */
const FIRST_AUDITS = 256;
const AUDIT_INTERVAL = 64;

/** Field names may be data, so the warnings of a machine are limited. */
const MAX_WARNINGS = 100;

/** By the system's tracer, because a cell may have a host of its own. */
const bySystem = new WeakMap<object, WeakMap<AnyStateMachine, SavePolicy>>();

/**
 * Chooses the options with which the actors of a machine are saved,
 * and warns once for each field that does not come back unchanged, or that holds `NaN`.
 */
export class SavePolicy {
  /** The options for `saveActor`. They are set only within `fit` and `audit`. */
  options: EncoderOptions | undefined;
  readonly #machineId: string;
  readonly #warned = new Set<string>();
  #saves = 0;

  static of({ tracer }: CellHost, machine: AnyStateMachine): SavePolicy {
    const machines = bySystem.get(tracer) ?? new WeakMap();
    const policy = machines.get(machine) ?? new SavePolicy(machine.id);
    bySystem.set(tracer, machines.set(machine, policy));
    return policy;
  }

  constructor(machineId: string) {
    this.#machineId = machineId;
  }

  /** Whether the last call of `fit` included an audit. */
  get hasAudited(): boolean {
    return this.#saves <= FIRST_AUDITS || this.#saves % AUDIT_INTERVAL === 0;
  }

  /** Calls `store` until the record fits, and warns of what that form of it loses. */
  fit<T>(host: CellHost, store: () => T, mustAudit = false): T {
    this.#saves++;
    for (let tries = 0; ; tries++) {
      const losses: [place: string, what: string, advice?: string | undefined][] = [];
      const notNumbers: string[] = [];
      this.options = {
        audits: mustAudit || this.hasAudited,
        onLoss: (...loss) => losses.push(loss),
        onNaN: (place) => notNumbers.push(place),
      };
      if (tries > 0) Object.assign(this.options, SMALLER_FORMS[tries - 1]);
      try {
        const result = store();
        for (const loss of losses) this.#warn(host, ...loss);
        for (const place of notNumbers) this.#warnOfNaN(host, place);
        return result;
      } catch (error) {
        if (tries === SMALLER_FORMS.length || !isSynodError(error, 'ENTITY_TOO_LARGE')) throw error;
      } finally {
        this.options = undefined;
      }
    }
  }

  /** Calls `save` only for its warnings. */
  audit(host: CellHost, save: () => void): void {
    this.options = { audits: true, onLoss: (...loss) => this.#warn(host, ...loss) };
    try {
      save();
    } catch {
      // The actor ends within a step that cannot be stored.
    }
    this.options = undefined;
  }

  #warn(host: CellHost, place: string, what: string, advice = 'Keep what the machine needs as plain data.'): void {
    const code = 'VALUE_NOT_PRESERVED';
    if (!this.#isFirstWarning(code, place)) return;
    const text = `When an actor of the machine "${this.#machineId}" is stored, ${place.slice(0, 200)} loses ${what}. ${advice}`;
    host.warn(code, text);
  }

  #warnOfNaN(host: CellHost, place: string): void {
    const code = 'VALUE_NOT_A_NUMBER';
    if (this.#isFirstWarning(code, place)) host.warn(code, describeStoredNaN(this.#machineId, place));
  }

  #isFirstWarning(code: string, place: string): boolean {
    // Indexes, the ids of children and the keys in the middle of a path often differ for the same field.
    const names = place
      .replace(/\[.*?\]/g, '')
      .replace(/^(children\.).*?\.(?=context|input|output|error)/, '$1')
      .split('.');
    const field = [code, names[0], names[1], names.at(-1)].join();
    if (this.#warned.has(field) || this.#warned.size >= MAX_WARNINGS) return false;
    this.#warned.add(field);
    return true;
  }
}
