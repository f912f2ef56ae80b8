import { streamOf } from '@synod/protocol';
import type { Outside } from '@synod/test-support/random-machine';
import * as xstate from 'xstate';

// Random flat machines whose steps are dense with what a save comes between: actions that read their arguments,
// promises, `onSnapshot`, a child that answers at once, and changes of the context in place.

// biome-ignore lint/suspicious/noExplicitAny: the machines have no types
type Any = any;

const { assign, createMachine, enqueueActions, fromPromise, sendParent } = xstate as Any;

const STATES = ['a', 'b', 'c', 'd'];

/** The count ends all loops. */
const MAX_COUNT = 120;

const count = assign({ count: ({ context }: Any) => context.count + 1 });

function actorsOf({ log, calls }: Outside) {
  const call = fromPromise(async ({ input: { name, bag, changes }, signal }: Any) => {
    const change = (when: string) => changes === when && log.push(`changes ${name} ${bag.push(when)}`);
    log.push(`call ${name} [${bag}]`);
    change('at once');
    signal.addEventListener('abort', () => calls.delete(name));
    await new Promise((resolve, reject) => calls.set(name, { resolve, reject }));
    change('later');
  });
  const helper = createMachine({
    context: { count: 0 },
    on: {
      ASK: {
        actions: [count, ({ context }: Any) => log.push(`answer ${context.count}`), sendParent({ type: 'ANSWER' })],
      },
    },
  });
  return { call, helper };
}

/** Each feature adds kinds of actions. */
function actionsOf({ log }: Outside, word: string): Record<string, unknown[]> {
  const ask = enqueueActions(
    ({ context, enqueue }: Any) => context.count < MAX_COUNT && enqueue.sendTo('helper', { type: 'ASK' }),
  );
  const inPlace = (change: (context: Any) => unknown) =>
    assign(({ context }: Any) => {
      change(context);
      return context;
    });
  return {
    plain: [
      count,
      ({ context, event }: Any) => log.push(`${word} ${event.type} ${context.count} [${context.bag}]`),
      { type: 'show', params: ({ context }: Any) => ({ word, bag: context.bag }) },
      assign({ bag: ({ context }: Any) => [`${word} ${context.count}`] }),
    ],
    asks: [ask, ask],
    assigns: [
      inPlace(({ bag }) => bag.push(word)),
      inPlace(({ bag }) => bag.shift()),
      inPlace((context) => Object.assign(context, { bag: [`${context.count} ${word}`] })),
    ],
    actions: [({ context }: Any) => log.push(`changes ${word} ${context.bag.push(word)}`)],
  };
}

export function eagerMachine(seed: number, outside: Outside): xstate.AnyStateMachine {
  const random = streamOf(seed, 'eager machine');
  const { log } = outside;
  const features = [
    ...['asks', 'assigns', 'guards', 'snapshots'].filter(() => random.chance(0.7)),
    ...['actions', 'promises'].filter(() => random.chance(0.25)),
  ];
  const has = (feature: string) => features.includes(feature);
  const actions = (word: string, most = 3) => {
    const all = actionsOf(outside, word);
    const kinds = ['plain', ...features].flatMap((kind) => all[kind] ?? []);
    return Array.from({ length: random.integer(0, most) }, () => random.pick(kinds));
  };
  const transition = (word: string) => {
    const rest = random.integer(0, 5);
    const changes = has('guards') && random.chance(0.3);
    return {
      ...(random.chance(0.7) && { target: `#${random.pick(STATES)}`, reenter: true }),
      guard({ context }: Any) {
        if (changes) context.judged++;
        return context.count % 4 !== rest && context.count < MAX_COUNT;
      },
      actions: [count, ...actions(word)],
    };
  };
  const onSnapshot = (word: string) => {
    const show = ({ event: { snapshot } }: Any) =>
      log.push(`snapshot ${word} ${snapshot.status} ${snapshot.context?.count}`);
    return has('snapshots') && random.chance(0.6) && { onSnapshot: { actions: show } };
  };
  const stateOf = (id: string) => {
    const changes = has('promises') && random.pick(['at once', 'later']);
    const invoke = {
      src: 'call',
      input: ({ context }: Any) => ({ name: `${id} ${context.count}`, bag: context.bag, changes }),
      onDone: transition(`${id} result`),
      onError: transition(`${id} error`),
      ...onSnapshot(id),
    };
    const types = ['A', 'B', 'C', 'ANSWER'].filter(() => random.chance(0.7));
    return {
      id,
      // The helper does not run yet when the first state is entered.
      entry: id === 'a' ? [] : actions(`+${id}`, 2),
      exit: actions(`-${id}`, 1),
      on: Object.fromEntries(types.map((type) => [type, transition(id + type)])),
      ...(random.chance(0.6) && { invoke }),
      ...(random.chance(0.3) && { after: { [random.pick([0, 10, 40])]: transition(`${id} after`) } }),
    };
  };
  return createMachine(
    {
      context: () => ({ count: 0, judged: 0, bag: [] }),
      invoke: { id: 'helper', src: 'helper', ...onSnapshot('helper') },
      initial: 'a',
      states: Object.fromEntries(STATES.map((id) => [id, stateOf(id)])),
    },
    {
      actors: actorsOf(outside),
      actions: { show: (_: Any, { word, bag }: Any) => log.push(`${word} shows [${bag}]`) },
    },
  );
}
