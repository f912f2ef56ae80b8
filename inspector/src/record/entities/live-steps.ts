import type { TraceRecord } from '@synod/protocol';
import { callerOf, isError } from '@synod/statechart/internal';
import type { AnyEventObject } from 'xstate';
import { ENTITY_HISTORY_PAGE, type EntityRecord, type EntityRow } from '../../model/system/one-entity.ts';
import { explainRefusal, type Refusal } from './refusal.ts';
import { recordOf, rowOf, type StepOrigin } from './rows.ts';
import type { EntitySource, EntityStep } from './source.ts';

interface OpenStep {
  readonly cause: Omit<EntityStep, keyof StepOrigin> & { readonly event: AnyEventObject };
  readonly before: StepOrigin;
  result?: Pick<EntityStep, 'outcome'>;
  refusal: Refusal;
}

/** Collects the latest steps of one entity from its trace, for a page that cannot read a stored history. */
export class LiveSteps {
  readonly #source: EntitySource;
  readonly #permitsHistory: boolean;
  readonly #steps = new Map<number, { readonly row: EntityRow; readonly record: EntityRecord }>();
  #state: StepOrigin | undefined;
  #open: OpenStep | undefined;
  #count = 0;

  constructor(source: EntitySource, permitsHistory: boolean) {
    this.#source = source;
    this.#permitsHistory = permitsHistory;
  }

  get page() {
    return { rows: Array.from(this.#steps.values(), ({ row }) => row), hasOlder: false };
  }

  record(sequence: number): EntityRecord | null {
    return this.#steps.get(sequence)?.record ?? null;
  }

  /** Takes a record of the entity's own actor. */
  next(record: TraceRecord): void {
    const before = this.#state;
    const open = this.#open;
    if (record.type === 'spawn') {
      this.#state = { value: record.state, context: { ...Object(record.context) }, version: this.#source.version };
      this.#open = undefined;
    } else if (record.type === 'receive' && before) {
      const { event } = record;
      const kind = event.type.startsWith('xstate.') ? 'internal' : 'event';
      const by = this.#permitsHistory ? callerOf(event) : undefined;
      const cause = { kind, event, by, sequence: ++this.#count, at: Date.now(), target: [] };
      this.#open = { cause, before, refusal: { guards: [] } };
    } else if (record.type === 'transition' && before) {
      this.#state = { ...before, value: record.state, context: { ...before.context, ...record.changed } };
      if (!open) return;
      if (!open.result) this.#decide(open, record);
      this.#put(open, { ...open.cause, ...open.result, ...this.#state });
    } else if (open) {
      const error = failureOf(record, open.cause.event);
      if (error === undefined) return;
      this.#state = open.before;
      this.#open = undefined;
      this.#put(open, { ...open.cause, ...open.before, kind: 'failed', error });
    }
  }

  /** The first microstep shows whether the event was taken. */
  #decide(open: OpenStep, { transitions, guards = [] }: TraceRecord & { type: 'transition' }): void {
    const taken = transitions.length > 0;
    const asked = guards.filter(({ transition }) => !taken && !transition.includes('#always['));
    const names = new Map(asked.map(({ transition, condition }) => [transition, condition]));
    open.result = { outcome: { taken, guards: [...names.values()] } };
    if (names.size > 0)
      open.refusal = explainRefusal(
        this.#source,
        { ...open.before, machine: this.#source.machine },
        open.cause.event,
        this.#permitsHistory,
      );
  }

  #put({ before, refusal }: OpenStep, raw: EntityStep): void {
    const source = this.#source;
    const { error, event } = raw;
    const shown = (text: string) => source.redactError(text, [before.context, event]);
    const step = {
      ...raw,
      ...(error && { error: shown(error) }),
      ...(isError(event?.error) && { event: { ...event, error: shown(event.error.message) } }),
    };
    this.#steps.set(step.sequence, {
      row: rowOf(source, step, before),
      record: recordOf(source, step, before, refusal),
    });
    for (const sequence of this.#steps.keys()) if (this.#steps.size > ENTITY_HISTORY_PAGE) this.#steps.delete(sequence);
  }
}

function failureOf(record: TraceRecord, { type }: AnyEventObject): string | undefined {
  if (record.type === 'crash') return record.reason;
  return record.type === 'note' && record.code === 'EVENT_REFUSED' && record.text.includes(type)
    ? record.text
    : undefined;
}
