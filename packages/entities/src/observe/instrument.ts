import { sdkTracer } from '@synod/replicated/internal/observe';
import { invocationsOf, logicKindOf, machineAndDescendants } from '@synod/statechart/internal';
import type { AnyActorLogic, AnyStateMachine } from 'xstate';
import type { EntityCalls } from '../client/calls.ts';
import type { EntitiesParts } from '../client/parts.ts';
import type { EntityTable } from '../contract/store.ts';
import { isEvent } from '../requests/requests.ts';
import type { BatchedTable } from '../table/batched-table.ts';
import type { EntityCounts, EntityHistograms } from './metrics.ts';
import { reportOutcome } from './outcomes.ts';
import { EntitySpans } from './spans.ts';

interface ObservedParts extends EntitiesParts {
  readonly counts: EntityCounts;
  readonly histograms: EntityHistograms;
  readonly spans: EntitySpans | undefined;
}

/** Sets a property, and returns a function that restores it. */
function replace<T, K extends keyof T>(target: T, key: K, value: T[K]): () => void {
  const original = target[key];
  target[key] = value;
  return () => {
    target[key] = original;
  };
}

/** The names of the promises in a machine and its children. XState names the logic that an `invoke` has inline. */
function promiseNamesOf(machine: AnyStateMachine): string[] {
  return machineAndDescendants(machine)
    .flatMap((each) => [
      ...Object.entries(each.implementations.actors).map(([src, logic]) => ({ src, logic })),
      ...invocationsOf(each),
    ])
    .filter(({ logic }) => logicKindOf(logic as AnyActorLogic) === 'promise')
    .map(({ src }) => String(src));
}

/** Wraps methods of one instance, so that unobserved instances run no hooks. Returns the functions that undo this. */
export function instrumentEntities(
  parts: EntitiesParts,
  counts: EntityCounts,
  histograms: EntityHistograms,
): (() => void)[] {
  const { owner, server, calls } = parts;
  const { warn } = owner;
  const tracer = sdkTracer(undefined, ({ code, text }) => warn(code, text));
  const spans = tracer && new EntitySpans(tracer, owner);
  const observed = { ...parts, counts, histograms, spans };
  for (const actor of promiseNamesOf(owner.machine)) counts.failed.set(actor, 0);
  const handle = server.handle.bind(server);
  return [
    replace(parts, 'isObserved', true),
    replace(calls, 'request', observedRequest(observed)),
    replace(owner.table, 'call', observedStoreCall(observed)),
    replace(server, 'handle', spans ? (batch, settle) => handle(batch, spans.follow(batch, settle)) : handle),
    replace(owner, 'onCallTimeout', () => void counts.timeouts++),
    replace(owner, 'onCallFailure', (actor) => void counts.failed.set(actor, (counts.failed.get(actor) ?? 0) + 1)),
    replace(owner, 'onCallAbandoned', () => void counts.abandoned++),
    replace(owner, 'onTimer', (lateMs) => histograms.timers.observe(lateMs, owner.name)),
    replace(owner, 'warn', (code, text, error) => {
      if (code === 'ENTITY_PARKED') counts.parked++;
      if (code === 'ENTITY_UNDELIVERED') counts.undelivered++;
      if (code === 'ENTITY_PROMISE_REPEATED') counts.repeated++;
      warn(code, text, error);
    }),
  ];
}

function observedRequest({ calls, owner, counts, histograms, spans }: ObservedParts): EntityCalls['request'] {
  const { clock, name } = owner;
  const request = calls.request.bind(calls);
  return (id, operation, ...rest) => {
    const send = () => request(id, operation, ...rest);
    // A poll continues a watch, and lasts until the entity changes.
    if (operation.type === 'poll') return send();
    const label = operation.sender ? 'message' : isEvent(operation) ? 'send' : operation.type;
    const began = clock.now();
    return reportOutcome(spans ? spans.request(label, operation, send) : send(), (outcome) => {
      counts.requests.add(label, outcome);
      histograms.requests.observe(clock.now() - began, `${name} ${label}`);
    });
  };
}

/** Measures store calls. It wraps the timeout of `BatchedTable`, so that a hanging call counts as failed. */
function observedStoreCall({ owner, counts, histograms, spans }: ObservedParts): BatchedTable['call'] {
  const { table, clock, name } = owner;
  const call = table.call.bind(table);
  return (work, lane) => {
    let ended: ((outcome: string) => void) | undefined;
    let fenced: readonly string[] = [];
    const measure = <T>(operation: string, run: () => T, rowIds: readonly string[] = []): T => {
      const began = clock.now();
      const traced = spans?.storeCall(operation, rowIds);
      ended = (outcome) => {
        counts.storeCalls.add(operation, outcome);
        histograms.storeCalls.observe(clock.now() - began, `${name} ${operation}`);
        traced?.end(outcome, fenced);
      };
      return traced ? traced.within(run) : run();
    };
    const measured = (store: EntityTable): EntityTable => ({
      shards: store.shards,
      close: () => store.close(),
      updateOwnership: (update) => measure('updateOwnership', () => store.updateOwnership(update)),
      due: (query) => measure('due', () => store.due(query)),
      list: (query) => measure('list', () => store.list(query)),
      ...(store.history && {
        history: (query) => measure('history', async () => (await store.history?.(query)) ?? []),
      }),
      load: (ids, ...rest) => measure('load', () => store.load(ids, ...rest), ids),
      async commit(writes) {
        const ids = writes.map(({ id }) => id);
        const bytes = writes.reduce((sum, { data }) => sum + (data?.length ?? 0), 0);
        histograms.rows.observe(ids.length, name);
        histograms.bytes.observe(bytes, name);
        fenced = await measure('commit', () => store.commit(writes), ids);
        counts.fenced += fenced.length;
        return fenced;
      },
    });
    const result = call((store) => work(measured(store)), lane);
    return reportOutcome(result, (outcome) => ended?.(outcome === 'ok' ? 'ok' : 'error'));
  };
}
