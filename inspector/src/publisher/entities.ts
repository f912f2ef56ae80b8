import { type Address, actorOf, type TraceRecord } from '@synod/protocol';
import { SecretPolicy } from '@synod/protocol/internal/secrets';
import { describeError } from '@synod/statechart/internal';
import * as v from 'valibot';
import { tryParseJson } from '../json.ts';
import type { LabelOptions } from '../model/code/guard-labels.ts';
import { labelledChartOf } from '../model/code/labels.ts';
import {
  type EntityPermission,
  type EntityQuery,
  type EntityQueryFrame,
  entityQueryFrame,
  PERMISSION_OF_QUERY,
  permissionAdvice,
} from '../model/system/entities.ts';
import { entityTypeOfAddress } from '../model/system/entity-address.ts';
import { isDebuggerQuery } from '../model/system/one-entity.ts';
import { EntityDebugger } from '../record/entities/debugger.ts';
import { labelledRecord } from '../record/labelled-record.ts';
import type { TraceSource } from './connection.ts';
import { EntityRedactor, type EntitySecrets } from './entity-redactor.ts';

/** The key on `system.trace$` under which `synod/entities` keeps its query readers, one per entity type. */
const READERS = Symbol.for('synod.entityReaders');

/** Has a method for each kind of query that `EntityDebugger` does not answer. */
type EntityReader = Record<EntityQuery['kind'], (query: EntityQuery, by?: string) => object> &
  EntitySecrets & {
    actorName(id: string): string;
  };

/**
 * `SAMPLE` entities are traced without being selected, and at most `MAX_TRACED` in total. For the others, a page
 * shows the stored state.
 */
const SAMPLE = 5;
const MAX_TRACED = 1_000;

/** Answers the inspector's queries about entities, and removes most entities from the trace, which they would flood. */
export class EntityPublisher implements TraceSource {
  readonly #trace$: TraceSource;
  readonly #isEnabled: boolean;
  readonly #permits: Readonly<Record<EntityPermission, boolean>>;
  /** The actor names of the traced entities, and of their running children. */
  readonly #traced = new Set<string>();
  readonly #children = new Set<string>();
  readonly #debugger: EntityDebugger;
  #next: ((record: TraceRecord) => void) | undefined;

  constructor(trace$: TraceSource, access: boolean | Partial<Record<EntityPermission, unknown>>) {
    this.#trace$ = trace$;
    this.#isEnabled = Boolean(access);
    const { history, actions } = Object(access);
    this.#permits = { history: history === true, actions: actions === true };
    this.#debugger = new EntityDebugger(trace$, this.#permits.history);
  }

  get #readers(): ReadonlyMap<string | undefined, EntityReader> | undefined {
    return this.#isEnabled ? Reflect.get(this.#trace$, READERS) : undefined;
  }

  /** Supports one subscriber at a time. */
  subscribe(next: (record: TraceRecord) => void): { unsubscribe(): void } {
    this.#traced.clear();
    this.#children.clear();
    this.#debugger.clear();
    const redactor = new EntityRedactor((name) => Reflect.get(this.#trace$, READERS)?.get(name));
    const shown = (record: TraceRecord) => labelledRecord(redactor.redact(record), (name) => this.#labelOptions(name));
    let seq = 0;
    // Renumber `seq`, because this publisher drops and inserts records.
    this.#next = (record) => next({ ...shown(record), seq: ++seq });
    const subscription = this.#trace$.subscribe((record) => {
      this.#debugger.next(record);
      if (!this.#readers) {
        seq = record.seq;
        next(shown(record));
      } else if (this.#admit(record)) this.#next?.(record);
    });
    return {
      unsubscribe: () => {
        this.#next = undefined;
        subscription.unsubscribe();
      },
    };
  }

  /** Ignores a frame that is not a query. */
  async answer(text: string, reply: (text: string) => void): Promise<void> {
    const frame = tryParseJson(text);
    if (!v.is(entityQueryFrame, frame)) return;
    const head = { type: 'entities.answer', id: frame.id };
    try {
      reply(JSON.stringify({ ...head, answer: await this.#read(frame) }));
    } catch (error) {
      reply(JSON.stringify({ ...head, error: describeError(error) }));
    }
  }

  async #read({ node, name, query, by }: EntityQueryFrame): Promise<unknown> {
    if (!this.#readers)
      throw new Error(
        `${node} does not publish the entities "${name}". Give publishTrace the unmodified system.trace$, without "entities: false".`,
      );
    const reader = this.#readers.get(name);
    if (!reader) throw new Error(`${node} has closed the entities "${name}", or is still opening them.`);
    const needed = PERMISSION_OF_QUERY[query.kind];
    if (needed && !this.#permits[needed]) throw new Error(permissionAdvice(needed));
    if (isDebuggerQuery(query)) return this.#debugger.answer(reader.source, query);
    if (query.kind === 'load' && query.follow !== undefined) this.#follow(reader.actorName(query.follow));
    const permitted = { ...query, permitsHistory: this.#permits.history };
    const answer = await reader[query.kind](permitted, by);
    if (query.kind !== 'overview') return answer;
    const chart = labelledChartOf(reader.source.machine, this.#labelOptions(name));
    return { ...answer, chart, opened: [...this.#readers.keys()], permits: this.#permits };
  }

  /** The code of an entity's guards leaves the app only with the permission `history`. */
  #labelOptions(name: string): LabelOptions | undefined {
    const reader: EntityReader | undefined = Reflect.get(this.#trace$, READERS)?.get(name);
    return reader && { policy: SecretPolicy.of(reader.source.redact), hidesCode: !this.#permits.history };
  }

  #follow(name: string): void {
    if (!this.#next || this.#traced.has(name) || this.#traced.size >= MAX_TRACED) return;
    this.#traced.add(name);
    const family = new Set([name]);
    // A new subscriber gets the current state of all running actors at once.
    const current = this.#trace$.subscribe((record) => {
      if (record.type === 'spawn' && record.parent && family.has(actorOf(record.parent)))
        family.add(actorOf(record.actor));
      if ('actor' in record && record.actor && family.has(actorOf(record.actor)) && this.#admit(record))
        this.#next?.(record);
    });
    current.unsubscribe();
  }

  /** Returns whether to publish a record, and updates the sets of traced actors. */
  #admit(record: TraceRecord): boolean {
    const { actor, from, to } = record as Partial<Record<'actor' | 'from' | 'to', Address>>;
    const entities = (actor ? [actor] : [from, to]).filter(this.#isEntity);
    if (entities.length === 0) return true;
    if (record.type === 'spawn') {
      if (!record.parent && this.#traced.size < SAMPLE) this.#traced.add(actorOf(record.actor));
      if (record.parent && this.#isTraced(record.parent)) this.#children.add(actorOf(record.actor));
    }
    const isTraced = entities.some(this.#isTraced);
    if (actor && (record.type === 'stop' || record.type === 'crash')) this.#children.delete(actorOf(actor));
    return isTraced;
  }

  readonly #isEntity = (address: Address | undefined): address is Address =>
    address !== undefined && this.#readers?.has(entityTypeOfAddress(address)) === true;

  readonly #isTraced = (address: Address): boolean =>
    this.#traced.has(actorOf(address)) || this.#children.has(actorOf(address));
}
