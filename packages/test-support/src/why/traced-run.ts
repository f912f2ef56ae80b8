import type { TraceRecord } from '@synod/protocol';
import type { StateValue } from 'xstate';

type RecordOf<T> = Extract<TraceRecord, { type: T }>;

/** The paths of all active states, with their ancestors. */
export const pathsOf = (state: StateValue = {}): string[] =>
  typeof state === 'string'
    ? [state]
    : Object.entries(state).flatMap(([key, inner]) => [key, ...pathsOf(inner).map((path) => `${key}.${path}`)]);

/** Whether `name` is the path of an active state, or the end of one. */
export const isIn = (state: StateValue | undefined, name: string): boolean =>
  pathsOf(state).some((path) => `.${path}`.endsWith(`.${name.replaceAll(' · ', '.')}`));

/** Whether a report may use `name` for an actor. */
export const isCalled = (address: string | undefined, name: string): boolean =>
  address === name || Boolean(address?.split('@').includes(name));

/** Answers questions about a run from its records alone. */
export class TracedRun {
  readonly records: readonly TraceRecord[];

  constructor(records: readonly TraceRecord[]) {
    this.records = records;
  }

  /** The record at `index`, if it has this type. */
  get<T extends TraceRecord['type']>(type: T, index: number): RecordOf<T> | undefined {
    return this.all(type, index, index + 1)[0];
  }

  all<T extends TraceRecord['type']>(type: T, from = 0, to?: number): RecordOf<T>[] {
    return this.records.slice(from, to).filter((record): record is RecordOf<T> => record.type === type);
  }

  /** An actor after the record `index`. A crashed actor is as it last ran. */
  actor(address: string, index: number) {
    const actor = { up: false, state: {} as StateValue, context: {} as Record<string, unknown> };
    for (const record of this.records.slice(0, index + 1)) {
      if (record.type === 'crash' && address.endsWith(`@${record.node}`)) actor.up = false;
      else if (record.type === 'spawn' && record.actor === address)
        Object.assign(actor, { up: true, state: record.state, context: { ...Object(record.context) } });
      else if (record.type === 'transition' && record.actor === address) {
        actor.state = record.state;
        Object.assign(actor.context, record.changed);
      }
    }
    return actor;
  }

  /** What the actor of a step sends before its next step. */
  sends(step: number): RecordOf<'send'>[] {
    const { actor } = this.get('transition', step) ?? {};
    const next = this.records.findIndex((each, at) => at > step && each.type === 'receive' && each.actor === actor);
    return this.all('send', step, next < 0 ? undefined : next).filter(({ from }) => from === actor);
  }
}
