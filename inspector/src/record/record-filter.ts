import { type Address, actorOf } from '@synod/protocol';
import type { TraceEvent } from '@synod/protocol/internal/trace';
import type { EventObject } from 'xstate';
import { EVENTS_FILTERED } from '../model/app/run.ts';
import type { RecordingOptions } from './options.ts';

type Step = Extract<TraceEvent, { readonly type: 'transition' }>;

interface FilteredActor {
  /** The JSON of the state value. */
  state: string;
  /** The `receive` record of the current step, while that is omitted. */
  omitted?: TraceEvent | undefined;
  /** The last omitted step that changed the context, with the changes of those before it. */
  summary?: readonly [TraceEvent, Step] | undefined;
  isNoted?: true;
}

/**
 * Applies an app's `filter`. The recorded state stays right: an event that changes the state value or throws is always
 * kept, and omitted events that changed the context appear as one, before the actor's next event.
 */
export class RecordFilter {
  readonly #filter: NonNullable<RecordingOptions['filter']>;
  readonly #actors = new Map<Address, FilteredActor>();
  #isMessageKept = true;

  constructor(filter: NonNullable<RecordingOptions['filter']>) {
    this.#filter = filter;
  }

  /** Returns the records to publish in place of this one. */
  apply(record: TraceEvent): readonly TraceEvent[] {
    if (record.type === 'spawn') {
      this.#actors.delete(record.actor);
      if ((record.parent && !this.#actors.has(record.parent)) || !this.#filter({ actor: actorOf(record.actor) }))
        return [];
      this.#actors.set(record.actor, { state: JSON.stringify(record.state) });
    }
    if (record.type === 'send') this.#isMessageKept = this.#keeps(record.to, record.message);
    if (record.type === 'send' || record.type === 'deliver') return this.#isMessageKept ? [record] : [];
    if (record.type === 'drop')
      return record.to && record.event && this.#keeps(record.to, record.event) ? [record] : [];
    const actor = 'actor' in record && this.#actors.get(record.actor);
    if (!actor) return [];
    if (record.type === 'transition') return this.#step(actor, record);
    if (record.type === 'receive') {
      actor.omitted = this.#keeps(record.actor, record.event) ? undefined : record;
      return actor.omitted ? [] : this.#release(actor, record);
    }
    return record.type === 'crash' ? this.#release(actor, record) : [record];
  }

  #keeps(actor: Address, event: EventObject): boolean {
    return this.#actors.has(actor) && this.#filter({ actor: actorOf(actor), event });
  }

  #step(actor: FilteredActor, step: Step): readonly TraceEvent[] {
    const before = actor.state;
    actor.state = JSON.stringify(step.state);
    if (!actor.omitted) return [step];
    if (actor.state !== before) return this.#release(actor, step);
    if (Object.keys(step.changed).length === 0) return [];
    const earlier = actor.summary?.[1];
    const inPlace = earlier?.inPlace && { inPlace: [...new Set([...earlier.inPlace, ...(step.inPlace ?? [])])] };
    actor.summary = [actor.omitted, { ...step, changed: { ...earlier?.changed, ...step.changed }, ...inPlace }];
    if (actor.isNoted) return [];
    actor.isNoted = true;
    const text = `the filter omits events that change the context of ${actorOf(step.actor)}`;
    return [{ type: 'note', code: EVENTS_FILTERED, actor: step.actor, text }];
  }

  #release(actor: FilteredActor, record: TraceEvent): readonly TraceEvent[] {
    const { summary = [], omitted } = actor;
    actor.summary = actor.omitted = undefined;
    return [...summary, ...(omitted && omitted !== summary[0] ? [omitted] : []), record];
  }
}
