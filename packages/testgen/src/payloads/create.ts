import { checkSupported, machineAndDescendants } from '@synod/statechart/internal';
import type { AnyStateMachine, EventObject } from 'xstate';
import { comparisonsOfMachines } from '../code/comparisons.ts';
import type { Payloads } from '../steps/subject.ts';
import { membersUsedBy, membersUsedByFunction, unlistedMachinesOf } from '../summary/used.ts';
import { entryOf, memoizeWeak } from '../values/memoize.ts';
import { type Predicates, predicatesOf } from './callers/analyse.ts';
import { createCallers } from './callers/callers.ts';
import { CheckSamples } from './check-samples.ts';
import { atStart, parentContextOf } from './contexts.ts';
import { contextLookup } from './lookup.ts';
import type { ItemLimits } from './new-items.ts';
import { inferenceNotes } from './notes.ts';
import { checkPayloadFields, type PayloadOptions, rejectUnknownPayloads, schemasOf } from './options.ts';
import { proposalsOf, samplesForTests, samplesWithThrowing } from './samples.ts';
import { createSenders } from './senders.ts';
import { eventTypesSentToParent, writtenEventsOf } from './sent-events.ts';
import type { PayloadSlot } from './slot.ts';
import { PayloadSlots, type SlotUse } from './slots.ts';
import { type SampleSpace, sampleSpaceOf } from './space.ts';
import { sendingKindIn, systemEventsOf } from './system-actors.ts';
import { createPayloadVariants } from './variants.ts';
import { wildcardTypesOf } from './wildcard.ts';

export interface PayloadSource extends Payloads {
  /** Notes on values that had to be inferred, each with advice on how to supply them. */
  readonly notes: readonly string[];
  readonly options?: PayloadOptions;
}

/**
 * Creates values for the events, inputs and actors of a machine. It uses given cases first, then schemas or fast-check
 * arbitraries, then types and the source code of guards and actions. The result is deterministic.
 * @throws SynodError `SCHEMA_INVALID`, `SCHEMA_ASYNC`, `SCHEMA_FAILED`, `SCHEMA_OPAQUE`, `PAYLOAD_UNKNOWN`,
 * `PAYLOAD_INVALID`, `PAYLOAD_REFUSED`.
 */
export function createPayloads(machine: AnyStateMachine, options: PayloadOptions = {}): PayloadSource {
  checkSupported(machine);
  return atStart(() => buildPayloads(machine, options)).source;
}

/** The values of a check, which can search for further ones. A payload with cases has no space. */
export interface CheckPayloads extends PayloadSource {
  readonly slots: PayloadSlots;
  readonly inputSpace: SampleSpace | undefined;
}

/**
 * Like `createPayloads`. With `isBounded`, only a few values are derived from earlier ones, so a search can end.
 */
export function createCheckPayloads(
  machine: AnyStateMachine,
  options: PayloadOptions,
  isBounded: boolean,
  properties: readonly Predicates[] = [],
  mayGrow: ItemLimits['mayGrow'] = () => true,
): CheckPayloads {
  const ofMachines = [machine, ...unlistedMachinesOf(machine)].map((each) => membersUsedBy(each));
  const names = new Set(
    [...ofMachines, ...predicatesOf(properties).map(membersUsedByFunction)].flatMap((each) => [...each]),
  );
  const written = writtenEventsOf(machine);
  const comparisons = comparisonsOfMachines(machineAndDescendants(machine), predicatesOf(properties));
  const samplesOf = memoizeWeak(
    (slot: PayloadSlot) => new CheckSamples(slot, names, written, { mayGrow, comparisons }),
  );
  const samples: typeof samplesForTests = (slot, context, limit) => samplesOf(slot).in(context, limit);
  const { source, slots } = atStart(() => buildPayloads(machine, options, samples, properties, { isBounded, names }));
  return { ...source, slots, inputSpace: slots.start.space };
}

export const spaceOfSlot = (slot: PayloadSlot): SampleSpace | undefined =>
  slot.cases ? undefined : sampleSpaceOf(slot, (context) => atStart(() => proposalsOf(slot, contextLookup(context))));

function buildPayloads(
  machine: AnyStateMachine,
  options: PayloadOptions,
  samplesOf = samplesForTests,
  properties: readonly Predicates[] = [],
  use: Pick<SlotUse, 'isBounded' | 'names'> = { isBounded: false },
) {
  rejectUnknownPayloads(machine, options);
  const schemas = schemasOf(machine, options.schemas);
  const callers = createCallers(machine, options.callers, properties);
  const infersCallers = callers?.isGiven === false;
  checkPayloadFields(options);
  const predicates = predicatesOf(properties);
  const senders = createSenders(machine, predicates);
  const slots = new PayloadSlots(machine, options, { ...use, callers: callers?.known ?? [], senders, predicates });
  // Report invalid cases and schemas before anything runs.
  for (const type of Object.keys({ ...options.events, ...schemas.events })) slots.event(type);
  const ofCallers = infersCallers ? ['Callers were inferred from the code; give cases as "callers".'] : [];
  const source: PayloadSource = {
    inputs: slots.start.inputs,
    notes: [...inferenceNotes(machine, options, schemas), ...ofCallers],
    ...(callers && { callers }),
    ...(senders && { senders }),
    options,
    ...samplesFrom(machine, options, slots, samplesOf),
    variants(calls, texts = []) {
      const input = (options.inputs ?? schemas.input) ? undefined : options.types?.input;
      return createPayloadVariants(machine, input, (key) => slots.known(key)?.typed?.shape, { calls, texts });
    },
  };
  const withThrowing = () => samplesFrom(machine, options, slots, samplesWithThrowing);
  origins.set(source.events, { slots, withThrowing });
  return { source, slots };
}

type Samples = Pick<Payloads, 'events' | 'values' | 'states'>;

function samplesFrom(
  machine: AnyStateMachine,
  options: PayloadOptions,
  slots: PayloadSlots,
  samplesOf: typeof samplesForTests,
) {
  const wildcards = new Map<string, readonly string[]>();
  const eventsOf = (type: string, context: unknown, limit: number) =>
    samplesOf(slots.event(type), context, limit) as readonly EventObject[];
  const shareOf = (limit: number, types: readonly string[]) => Math.max(1, Math.floor(limit / types.length));

  const samples: Samples = {
    events(descriptor, world, limit, to) {
      const { context } = to ?? world;
      if (!descriptor.endsWith('*')) return eventsOf(descriptor, context, limit);
      const types = entryOf(wildcards, descriptor, () => atStart(() => wildcardTypesOf(machine, options, descriptor)));
      return types.flatMap((type) => eventsOf(type, context, shareOf(limit, types)));
    },
    values: (kind, actor, world, limit) =>
      atStart(() => {
        const slot = slots.actor(kind, actor);
        const sending = sendingKindIn(machine, actor);
        if (sending === 'registry' && kind === 'done') return [];
        if (slot) return samplesOf(slot, parentContextOf(actor, world), limit);
        if (sending) return systemEventsOf(sending, actor.input);
        const types = eventTypesSentToParent(machine, actor);
        return types.flatMap((type) => samples.events(type, world, shareOf(limit, types))).slice(0, limit);
      }),
    states(actor, world, limit) {
      const isSeen = ['getSnapshot', 'snapshot'].some((name) => membersUsedBy(machine).has(name));
      return isSeen && options.types?.actors.get(actor.src)?.next ? samples.values('next', actor, world, limit) : [];
    },
  };
  return samples;
}

/** What `createPayloads` knows beyond its result. A copy of the result has the same `events`. */
const origins = new WeakMap<Payloads['events'], { readonly slots: PayloadSlots; withThrowing(): Samples }>();

/** Adds the samples that a type or schema allows, although a guard or assignment throws on them. */
export const withThrowingSamples = (payloads: Payloads): Payloads => ({
  ...payloads,
  ...origins.get(payloads.events)?.withThrowing(),
});

/** Names the payloads that have had such samples. */
export const payloadsThatThrow = ({ events }: Payloads): readonly string[] =>
  origins.get(events)?.slots.namesWithSamplesLeftOut() ?? [];
