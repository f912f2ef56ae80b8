import { type Address, type CheckConfiguration, type NodeView, type SendEvent, send } from '@synod/protocol';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { check } from '../src/index.ts';
import { property } from './support.ts';
import { toyProtocol } from './toy-protocol.ts';

// Random protocols whose behaviour depends on order, identity and the fields of errors.
// The oracle tries every schedule, and never compares two states.

interface Store {
  readonly a: object;
  readonly b: object;
  readonly note: string;
}

class Hidden {
  readonly #names: string;
  constructor(names: string) {
    this.#names = names;
  }
  get names(): string {
    return this.#names;
  }
}

const PRESET = {};

function namesIn(value: object): string[] {
  if (value instanceof Set || value instanceof Map) return [...value.keys()];
  return 'names' in value ? [...(value.names as string)] : Object.keys(value);
}

const CONTAINERS = {
  record: (names: string[]) => Object.fromEntries(names.map((name) => [name, true])),
  undefinedFields: (names: string[]) => Object.fromEntries(names.map((name) => [name, undefined])),
  set: (names: string[]) => new Set(names),
  map: (names: string[]) => new Map(names.map((name) => [name, 1])),
  error: (names: string[]) => Object.assign(new Error('failed'), { names: names.join('') }),
  hidden: (names: string[]) => new Hidden(names.join('')),
};

const READS = {
  first: ({ a }: Store) => `${namesIn(a)[0]}`,
  lastOfB: ({ b }: Store) => `${namesIn(b).at(-1)}`,
  size: ({ a }: Store) => `${namesIn(a).length}`,
  isShared: ({ a, b }: Store) => `${a === b}`,
  isPreset: ({ a }: Store) => `${a === PRESET}`,
  note: ({ note }: Store) => note,
};

const keyOf = <T extends object>(record: T) => fc.constantFrom(...(Object.keys(record) as (keyof T)[]));
const operations = (...names: string[]) => fc.array(fc.constantFrom(...names), { minLength: 2, maxLength: 3 });
const programs = fc.record({
  container: keyOf(CONTAINERS),
  writes: fc.oneof(operations('add'), operations('share', 'copy', 'add'), operations('preset', 'clear', 'share')),
  last: fc.constantFrom('look', 'post', 'add'),
  machineReads: keyOf(READS),
  propertyReads: fc.oneof(fc.constant('note' as const), keyOf(READS)),
  readsNetwork: fc.boolean(),
  crashes: fc.nat(1),
});
type Program = typeof programs extends fc.Arbitrary<infer T> ? T : never;

const started = (recovered?: Partial<Store>): Store => ({ a: recovered?.a ?? {}, b: {}, note: '' });
const requestsOf = ({ writes, last }: Program) =>
  [...writes, last].map((type, at) => ({ type, name: 'wxyz'.charAt(at) }));

function apply(program: Program, store: Store, event: { type: string; name?: string; a?: object }): Store {
  const make = CONTAINERS[program.container];
  const read = READS[program.machineReads];
  const changes: Record<string, () => Partial<Store>> = {
    add: () => ({ a: make([...namesIn(store.a), event.name as string]) }),
    share: () => ({ b: store.a }),
    copy: () => ({ b: make(namesIn(store.a)) }),
    preset: () => ({ a: PRESET }),
    clear: () => ({ a: {} }),
    look: () => ({ note: read(store) + READS.size(store) }),
    Post: () => ({ a: event.a as object, note: read({ ...store, a: event.a as object }) }),
  };
  return { ...store, ...changes[event.type]?.() };
}

function observe(
  { propertyReads, readsNetwork }: Program,
  stores: readonly Store[],
  posted: () => readonly object[],
): string {
  const seen = stores.map((store) => READS[propertyReads](store) + READS.size(store));
  return `${seen} ${readsNetwork ? posted().map(namesIn) : ''}`;
}

/** All observations of all runs. */
function bruteForce(program: Program): ReadonlySet<string> {
  const seen = new Set<string>();
  const visit = (one: Store, two: Store, open: { type: string }[], posted: object[], crashes: number): void => {
    seen.add(observe(program, [one, two], () => posted));
    for (const [at, event] of open.entries())
      visit(apply(program, one, event), two, open.toSpliced(at, 1), event.type === 'post' ? [one.a] : posted, crashes);
    for (const a of posted) visit(one, apply(program, two, { type: 'Post', a }), open, [], crashes);
    if (crashes > 0) visit(started(one), two, open, posted, 0);
  };
  visit(started(), started(), requestsOf(program), [], program.crashes);
  return seen;
}

function rolesOf(program: Program) {
  const machine = createMachine({
    types: { emitted: {} as SendEvent<{ type: string; a: object }> },
    context: ({ input }) => started((input as { recovered?: Store }).recovered),
    on: {
      post: { actions: send(({ context }) => ({ to: 'store@two', message: { type: 'Post', a: context.a } })) },
      '*': { actions: assign(({ context, event }) => apply(program, context as Store, event)) },
    },
  });
  return { store: toyProtocol({ name: 'store', machine, messages: {}, durable: ['a'] }) };
}

function modelOf(program: Program, expected: ReadonlySet<string>): CheckConfiguration {
  const matches =
    (test: (seen: string) => boolean): Parameters<typeof property>[2] =>
    (nodes, network) => {
      const stores = (nodes as readonly NodeView<Store>[]).map(({ context }) => context);
      return test(observe(program, stores, () => network.inFlight.map(({ message }) => Reflect.get(message, 'a'))));
    };
  return {
    members: [
      { address: 'store@one', role: 'store' },
      { address: 'store@two', role: 'store', stable: true },
    ],
    requests: requestsOf(program).map((event) => ({ to: 'store@one' as Address, event })),
    faults: { crashes: program.crashes },
    properties: [
      property(
        'sometimes',
        'anything else',
        matches((seen) => !expected.has(seen)),
      ),
      ...[...expected].map((each) =>
        property(
          'sometimes',
          each,
          matches((seen) => seen === each),
        ),
      ),
    ],
  };
}

function compare(numRuns: number): void {
  const options = fc.record({
    order: fc.constantFrom('breadth', 'depth'),
    memo: fc.constantFrom(0, 5, 1_000),
    exact: fc.boolean(),
  });
  const agrees = fc.property(programs, options, (program, given) => {
    const expected = bruteForce(program);
    const { properties } = check(modelOf(program, expected), rolesOf(program), given);
    const reached = properties.filter(({ kind, verdict }) => kind === 'sometimes' && verdict === 'holds');
    expect(reached.map(({ name }) => name)).toEqual([...expected]);
  });
  fc.assert(agrees, { numRuns });
}

it('the checker reaches exactly what brute force reaches', () => compare(60));

it('the checker agrees with brute force on more protocols', { tags: ['exhaustive'] }, () => compare(360));
