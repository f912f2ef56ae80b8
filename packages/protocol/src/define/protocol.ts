import type { StandardSchemaV1 } from '@standard-schema/spec';
import {
  type Address,
  adaptToCreateActor,
  assert,
  checkOptions,
  checkSupported,
  type ProtocolView,
  type RandomState,
} from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { declareSecrets, secretFieldsOfSchema } from '../secrets/secret-marks.ts';
import type { Property } from './property.ts';
import { type HostValues, valuesWithoutHost } from './supplies.ts';

/**
 * The fields that the runtime adds to the input of a protocol. After a restart, `recovered` holds the durable
 * fields; fields that were never written are absent.
 */
export interface HostInput<TDurable = Readonly<Record<string, unknown>>> {
  /** The actor's own address. */
  readonly self: Address;
  /** Seed for the random generator in the context. It differs between actors, and after each restart. */
  readonly seed: RandomState;
  readonly recovered?: Partial<TDurable>;
}

/** A protocol: a machine and everything that the runtime needs to run it. */
export interface Protocol<TMachine extends AnyStateMachine = AnyStateMachine, TContext = unknown> {
  /** Lower-case with dashes, for example `two-phase-commit`. */
  readonly name: string;
  readonly machine: TMachine;
  /** Validators by message type, for every message that the machine receives from other actors. */
  readonly messages: Readonly<Record<string, StandardSchemaV1>>;
  /**
   * Context fields that survive a crash. The runtime writes them before it sends a step's messages, and restores them
   * as `input.recovered`.
   */
  readonly durable: readonly string[];
  readonly properties: readonly Property<TContext>[];
  /** Tells a viewer how to draw the context. It is sent with the chart. */
  readonly view?: ProtocolView;
  /**
   * The machine that a membership protocol runs for each other member. A viewer draws it, and marks the state whose key
   * is the status in the last `memberChanged`. A member without such an event is in the initial state.
   */
  readonly memberMachine?: AnyStateMachine;
  /** Names of fields that no trace shows, at any depth of messages, events, input and context. Absent if none. */
  readonly secrets?: readonly string[];
  /** The fields that the runtime adds to each event, besides `at`. */
  readonly needs?: readonly (keyof HostValues)[];
  /**
   * What the machine assumes about its messages to other nodes. By default they travel in sessions, as an app's do.
   * - `lossy`: it repeats them itself. They bypass the sessions, and arrive soon or never.
   * - `reliable`: it is wrong if one is lost. After a gap, the receiver gets no more messages from this actor.
   */
  readonly channels?: 'lossy' | 'reliable';
}

type ContextOf<TMachine> = TMachine extends { getInitialSnapshot(...args: never[]): { context: infer C } } ? C : never;

/** The argument of `defineProtocol`. Durable fields and properties are typed by the machine's context. */
export interface ProtocolDefinition<TMachine extends AnyStateMachine> {
  readonly name: string;
  readonly machine: TMachine;
  readonly messages: Readonly<Record<string, StandardSchemaV1>>;
  readonly durable?: readonly (keyof ContextOf<TMachine> & string)[];
  readonly properties?: readonly Property<ContextOf<TMachine>>[];
  readonly view?: ProtocolView<keyof ContextOf<TMachine> & string, ContextOf<TMachine>>;
  readonly memberMachine?: AnyStateMachine;
  /**
   * Names of secret fields in requests, emitted events, input and context.
   * Fields of messages are marked in their schemas, by `secret`.
   */
  readonly secrets?: readonly string[];
  readonly needs?: readonly (keyof HostValues)[];
  /** `lossy` if the machine repeats its own messages, `reliable` if it must not go on past a lost one. */
  readonly channels?: 'lossy' | 'reliable';
}

const FIELDS = 'name machine memberMachine messages durable secrets needs channels properties view';

/** Defines a protocol. Throws an `AssertionError` when the definition is inconsistent. */
export function defineProtocol<TMachine extends AnyStateMachine>(
  definition: ProtocolDefinition<TMachine>,
): Protocol<TMachine, ContextOf<TMachine>> {
  checkOptions('defineProtocol', definition, FIELDS);
  const { name, machine, messages, durable = [], properties = [], view, memberMachine, needs, channels } = definition;
  for (const each of [machine, memberMachine]) checkSupported(each);
  assert(/^[a-z][a-z0-9-]*$/.test(name), `protocol name "${name}" must be lower-case letters, digits and dashes`);
  assert(new Set(durable).size === durable.length, `${name}: a durable field is declared twice`);
  assert([undefined, 'lossy', 'reliable'].includes(channels), `${name}: channels is "lossy" or "reliable"`);
  for (const type of Object.keys(messages)) {
    assert(
      machine.events.includes(type),
      `${name}: message "${type}" has a schema but no state of the machine receives it`,
    );
  }
  adaptToCreateActor(machine, (simulated) => valuesWithoutHost(needs, simulated));
  const secrets = secretsOf(definition);
  if (secrets) declareSecrets(machine.events, secrets);
  const optional = {
    ...(view && { view }),
    ...(memberMachine && { memberMachine }),
    ...(secrets && { secrets }),
    ...(needs && { needs }),
    ...(channels && { channels }),
  };
  return { name, machine, messages, durable, properties, ...optional };
}

function secretsOf(definition: Pick<Protocol, 'name' | 'messages' | 'secrets' | 'needs'>): string[] | undefined {
  const { name, messages, secrets = [], needs = [] } = definition;
  const marked = Object.entries(messages).flatMap(([type, schema]) =>
    secretFieldsOfSchema(schema, `${name}: "${type}"`),
  );
  const names = [...new Set([...secrets, ...marked, ...needs.filter((need) => need === 'entropy')])];
  for (const field of ['type', 'from', 'at'])
    assert(!names.includes(field), `${name}: "${field}" cannot be secret, because every trace needs it`);
  return names.length > 0 ? names : undefined;
}

/** Whether `value` is a protocol and not a plain machine. */
export const isProtocol = (value: Protocol | AnyStateMachine): value is Protocol =>
  'machine' in value && 'messages' in value;
