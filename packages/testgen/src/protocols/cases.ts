import { type Address, isSynodError, type Protocol, type Specification } from '@synod/protocol';
import { viewOf } from '@synod/protocol/internal/define';
import { validateMessage } from '@synod/protocol/internal/host';
import { canonical } from '@synod/protocol/internal/values';
import type { Cases } from '@synod/protocol/internal/verify';
import type { EventObject } from 'xstate';
import { createPayloads } from '../payloads/create.ts';
import { interleaveLists } from '../payloads/types/samples.ts';
import { protocolOfRole } from '../play/role.ts';
import type { Payloads, SubjectState, TestSubject } from '../steps/subject.ts';
import type { ReachabilityGoal } from '../targets/tracker.ts';
import type { Fields } from '../values/filled.ts';
import { distinctByValue } from '../values/identity.ts';
import { entryOf, memoizeWeak } from '../values/memoize.ts';
import { createSubject } from '../world/subject.ts';
import { type CandidateEvent, candidateEventsOf, eventsFromSimilarContexts, serialiseFields } from './pool.ts';
import { holdsAlone, type RoleRecording, recordRoleInputsAndEvents, valueStructure } from './record-role.ts';

/** Maximum inputs for first starts (one per kind of member) and for restarts. */
const MAX_INPUTS = 4;
const MAX_RECOVERED = 16;
/** The number of values per event that are synthesised instead of recorded from members. */
const SYNTHESISED_VALUES = 3;
/**
 * Events are synthesised for this many contexts per state value and then reused,
 * because a protocol's guards are slow to evaluate.
 */
const MAX_SYNTHESISED_CONTEXTS = 4;

/** The input for generating tests of one role of a protocol. */
export interface ProtocolCases {
  readonly subject: TestSubject;
  readonly payloads: Payloads;
  /** The protocol's `sometimes` properties that a single machine can satisfy. */
  readonly sometimes: readonly ReachabilityGoal[];
}

/**
 * Collects inputs and events for one role of a protocol. They come from the specification's own cases and from runs of
 * its models and simulations with faults, with `from` and `at` set as by a host. Events recorded in a context similar
 * to the current one are tried first.
 * @throws SynodError `ROLE_UNKNOWN`.
 */
export function casesOf(specification: Specification, role: string): ProtocolCases {
  const protocol = protocolOfRole(specification, role);
  const recorded = recordRoleInputsAndEvents(specification, role);
  return {
    subject: createSubject(protocol.machine, { hosted: true }),
    payloads: payloadsOf(protocol, recorded, specification.cases?.[role] ?? {}),
    sometimes: sometimesOf(recorded, role),
  };
}

function payloadsOf(protocol: Protocol, recorded: RoleRecording, cases: Cases): Payloads {
  const { machine, messages } = protocol;
  const inputs = [...inputsOf(recorded), ...(cases.inputs ?? [])];
  const given = (cases.events ?? []).map((event) => ({ at: 0, ...event }));
  // Also infer events from the guards: another cluster or an attacker may send messages that no member does.
  const asked = createPayloads(machine, { inputs });
  const bySchema = new Map<string, Payloads | undefined>();
  const madeUp = new Map<string, Record<'asked' | 'drawn', readonly EventObject[]>[]>();
  const madeUpFor = (type: string, world: SubjectState, limit: number) => {
    const known = entryOf(madeUp, `${type} ${limit} ${JSON.stringify(world.value)}`, () => []);
    const made = known[MAX_SYNTHESISED_CONTEXTS - 1] ?? {
      asked: asked.events(type, world, limit),
      drawn: entryOf(bySchema, type, () => ofSchema(protocol, inputs, type))?.events(type, world, limit) ?? [],
    };
    if (!known.includes(made)) known.push(made);
    return made;
  };
  const pools = new Map<string, readonly CandidateEvent[]>();
  const textsIn = memoizeWeak((world: SubjectState) => serialiseFields(world.context as Fields));
  return {
    inputs,
    events: (type, world, limit) => {
      // Skip the wildcard, because the messages that it matches are generated for transitions that name them.
      if (type === '*') return [];
      const self = selfOf(world);
      const pool = entryOf(pools, `${self}|${type}`, () => candidateEventsOf(recorded, self, type));
      const near = eventsFromSimilarContexts(pool, textsIn(world), Math.max(1, limit - SYNTHESISED_VALUES));
      const certain = distinctByValue([...given.filter((event) => event.type === type), ...near]).slice(0, limit);
      if (!(type in messages) && certain.length > 0) return certain;
      const plain = near[0] ?? { type, from: senderOf(pools, world), at: 0 };
      const { asked, drawn } = madeUpFor(type, world, limit);
      const made = asked
        .map((event) => ({ ...plain, ...event }))
        .filter((event) => !(type in messages) || isMessage(protocol, event));
      const synthesised = interleaveLists([made, drawn.map((event) => ({ ...plain, ...event }))]);
      return distinctByValue([...certain, ...synthesised]).slice(0, limit);
    },
    values: () => [],
  };
}

/** Returns payloads from a message's schema, or undefined if the schema cannot generate values. */
function ofSchema({ machine, messages }: Protocol, inputs: readonly unknown[], type: string): Payloads | undefined {
  const schema = messages[type];
  if (!schema) return undefined;
  try {
    const payloads = createPayloads(machine, { inputs, events: { [type]: schema } });
    payloads.events(type, { context: undefined } as SubjectState, 1);
    return payloads;
  } catch (error) {
    if (isSynodError(error) && error.code.startsWith('SCHEMA_')) return undefined;
    throw error;
  }
}

/** Whether an event passes the protocol's message validation. */
function isMessage(protocol: Protocol, event: EventObject): boolean {
  const { from: _, at: __, ...message } = event as EventObject & { readonly from?: unknown; readonly at?: unknown };
  return validateMessage(protocol, message).error === undefined;
}

/** Picks a sender for a synthesised message: any recorded sender, otherwise a peer. */
function senderOf(pools: ReadonlyMap<string, readonly CandidateEvent[]>, world: SubjectState): Address {
  for (const { event } of [...pools.values()].flat()) {
    const { from } = event as { readonly from?: Address };
    if (from !== undefined) return from;
  }
  const { peers } = world.context as { readonly peers?: unknown };
  return Array.isArray(peers) && typeof peers[0] === 'string' ? (peers[0] as Address) : 'stranger@nowhere';
}

/** Returns one input per distinct structure, ignoring the member's address and seed. */
function inputsOf({ inputs }: RoleRecording): readonly unknown[] {
  const shapeOf = ({ self: _self, seed: _seed, recovered: _recovered, ...rest }: Fields) =>
    canonical([Object.keys(rest).sort(), Object.values(rest).map(sizeOf)]);
  const firsts = inputs.filter(({ recovered }) => recovered === undefined);
  const restarts = inputs.filter(({ recovered }) => recovered !== undefined);
  return [...distinctByValue(firsts, shapeOf).slice(0, MAX_INPUTS), ...restartInputs(restarts)];
}

/** Returns one restart input per structure of recovered state. It keeps the last of each, which has the most data. */
function restartInputs(recovered: readonly Fields[]): readonly Fields[] {
  const shapes = new Map(recovered.map((input) => [canonical(valueStructure(input.recovered)), input]));
  return [...shapes.values()].slice(0, MAX_RECOVERED);
}

const sizeOf = (value: unknown): unknown =>
  Array.isArray(value) ? value.length : typeof value === 'object' ? 'object' : typeof value === 'string' ? '' : value;

function selfOf(world: SubjectState): Address | undefined {
  const input = world.actors.find(({ path }) => path === '')?.input as { readonly self?: Address } | undefined;
  return input?.self ?? (world.context as { readonly self?: Address }).self;
}

const sometimesOf = ({ sometimes }: RoleRecording, role: string): readonly ReachabilityGoal[] =>
  sometimes.map((property) => ({
    name: property.name,
    holds: (world) => holdsAlone(property, viewOf({ address: selfOf(world) ?? 'machine@n1', role }, world, true)),
  }));
