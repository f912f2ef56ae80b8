import { streamOf } from '@synod/protocol';
import { type Outside, randomMachine } from '@synod/test-support/random-machine';
import { type AnyStateMachine, and, createMachine, not, or, stateIn } from 'xstate';

// biome-ignore lint/suspicious/noExplicitAny: the machines have no types
type Any = any;

const OWNER = Object.freeze({ name: 'Ada' });

/** Returns values for a context or an event. They log each call of their getters and conversions. */
export function spiedValues({ log }: Outside) {
  class Money {
    readonly #cents = 3;
    get cents() {
      return log.push('get cents') % this.#cents;
    }
    toJSON() {
      return log.push('toJSON');
    }
    toString() {
      return `${log.push('toString')}`;
    }
  }
  const cart = {
    get total() {
      return { net: log.push(`get total ${this === cart}`) };
    },
  };
  return { owner: OWNER, cart, price: new Money(), box: { hits: 0 }, people: new Set([OWNER]) };
}

/** Guards that would notice a proxy or a further call. The length of the log decides several of them. */
const guardsOf = ({ log }: Outside): Record<string, (args: Any, params: Any) => unknown> => ({
  identity: ({ context, event }) => log.push(`identity ${context.owner === OWNER} ${context.people.has(event.owner)}`),
  clone: ({ context }) => log.push(`clone ${structuredClone(context.box).hits}`),
  mutate: ({ context: { box } }) => log.push(`mutate ${box.hits++}`) % 3,
  getters: ({ context, event }) => log.push('getters') && (context.cart.total.net % 2 || event.price?.cents),
  whole: (args) => log.push(`whole ${Object.keys(args)} ${Object.keys(args.context)}`),
  limit: ({ context }, params) => log.push('limit') && context.count >= (params?.least ?? 0),
  risky: ({ context }) => log.push('risky') % 12 || context.missing.field,
});

/** Returns a random machine with further guards. It logs each call of a function in its config and implementations. */
export function spiedMachine(seed: number, outside: Outside): AnyStateMachine {
  const random = streamOf(seed, 'guards');
  const guards: Any = guardsOf(outside);
  const params = () => ({ least: outside.log.push('params') % 20 });
  const condition = (): Any => {
    const type = random.pick([...Object.keys(guards), 'composed', 'alias']);
    return random.pick<() => unknown>([
      () => type,
      () => guards[type] ?? stateIn('#ma'),
      () => ({ type, params }),
      () => or([not(condition()), condition()]),
    ])();
  };
  const named: Any = { composed: or(['mutate', stateIn('#mb')]), alias: { type: 'limit', params } };
  const spy = (value: Any, path: string): Any => {
    if (Array.isArray(value)) return value.map((item, at) => spy(item, `${path}.${at}`));
    if (Object(value) !== value) return value;
    const fields = Object.fromEntries(
      // XState's own part of a built-in action is no function of the app.
      Object.entries(value).map(([key, item]) => [
        key,
        /resolve|execute/i.test(key) ? item : spy(item, `${path}.${key}`),
      ]),
    );
    if (typeof value !== 'function') return fields;
    const logged = (...args: unknown[]) => outside.log.push(`run ${path}`) && value(...args);
    if (!path.endsWith('.guard')) return Object.assign(logged, fields);
    named[path] = and([condition(), logged]);
    return random.chance(0.5) ? path : named[path];
  };
  const { config, implementations } = randomMachine(seed, outside);
  return createMachine(spy(config, 'm'), {
    actors: implementations.actors,
    delays: spy(implementations.delays, 'delays'),
    guards: { ...guards, ...named },
  } as never);
}
