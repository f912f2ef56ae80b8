import { streamOf } from '@synod/protocol';
import * as xstate from 'xstate';

// Random machines for differential tests.

// biome-ignore lint/suspicious/noExplicitAny: the machines have no types
type Any = any;

const { assign, cancel, createMachine, emit, enqueueActions, fromCallback, fromPromise, raise, sendTo } = xstate as Any;

/** The observable effects of a machine. */
export interface Outside {
  readonly log: string[];
  /** The running promises, by their input. */
  readonly calls: Map<string, Call>;
}

interface Call {
  resolve(value: unknown): void;
  reject(error: unknown): void;
}

export const EVENTS = ['A', 'B', 'C', 'POKE', 'ECHO'];

const note = (word: string) =>
  assign(({ context, event }: Any) => ({
    count: context.count + 1,
    last: [...context.last.slice(-8), `${word} ${Object.keys(event)} ${event.to && event.from}`],
  }));

const throwing = assign(({ context }: Any) => {
  if (context.count % 4 === 3) throw new Error('refused');
  return {};
});

function actorsOf({ log, calls }: Outside) {
  const call = fromPromise(({ input, signal }: Any) => {
    log.push(`call ${input}`);
    signal.addEventListener('abort', () => log.push(`abort ${input} ${calls.delete(input)}`));
    return new Promise((resolve, reject) => calls.set(input, { resolve, reject }));
  });
  const echo = fromCallback(({ input, receive, sendBack }: Any) => {
    log.push(`listen ${input}`);
    receive(() => sendBack({ type: 'B' }));
    return () => log.push(`close ${input}`);
  });
  const answer = sendTo(({ context }: Any) => context.parent, { type: 'C' });
  const child = createMachine({
    context: ({ input }: Any) => ({ parent: input.parent, count: input.count, last: [] }),
    initial: 'idle',
    states: {
      idle: { on: { POKE: { target: 'busy', actions: [note('poked'), throwing, answer] } } },
      busy: {
        entry: () => log.push('child works'),
        after: { 25: { target: 'idle', actions: answer } },
        on: { POKE: 'end' },
      },
      end: { type: 'final' },
    },
  });
  return { call, echo, child };
}

const childInput = ({ self, context }: Any) => ({ parent: self, count: context.count });

const toChildren = (src: string, type: string) =>
  enqueueActions(({ self, enqueue }: Any) => {
    // A database may change the order of the children.
    const children = Object.values<Any>(self.getSnapshot().children).sort((a, b) => (a.id < b.id ? -1 : 1));
    for (const child of children)
      if (child.src === src && child.getSnapshot().status === 'active') enqueue.sendTo(child, { type });
  });

/** Each feature adds kinds of actions. */
const actionsOf = ({ log }: Outside, word: string): Record<string, unknown[]> => ({
  plain: [note(word), note(word), emit({ type: 'said', word }), emit({ type: 'send', to: 'bob', word })],
  throws: [throwing],
  timers: [raise({ type: 'A' }, { delay: 17 }), raise({ type: 'B' }, { id: 'b', delay: 31 }), cancel('b')],
  self: [assign(({ self, system }: Any) => ({ seen: [self.getSnapshot()?.value, !!system.get('worker')] }))],
  custom: [({ context, self }: Any) => log.push(`${word} ${context.count} ${self.getSnapshot().context.count}`)],
  spawns: [
    enqueueActions(({ context, enqueue }: Any) => {
      if (context.worker) enqueue.stopChild(context.worker);
      enqueue.assign((args: Any) => ({
        worker: args.spawn('child', { id: `w${context.count}`, systemId: 'worker', input: childInput(args) }),
      }));
    }),
    enqueueActions(({ context, enqueue }: Any) => context.worker && enqueue.stopChild(context.worker)),
  ],
});

const FEATURES = ['throws', 'timers', 'self', 'custom', 'spawns', 'invokes', 'history', 'deadlines'];

/**
 * Generates a machine from a seed. Every third has no actors or custom actions, so that the compiled engine is tested
 * too.
 */
export function randomMachine(seed: number, outside: Outside): xstate.AnyStateMachine {
  const random = streamOf(seed, 'machine');
  const features = (seed % 3 === 0 ? ['throws', 'timers', 'history', 'deadlines'] : FEATURES).filter(() =>
    random.chance(0.6),
  );
  const has = (feature: string) => features.includes(feature);
  const nodes: Any[] = [];
  const grow = (id: string, depth: number, mayEnd: boolean): Any => {
    const node: Any = { id };
    nodes.push(node);
    if (depth > 2 || (depth > 0 && random.chance(0.55)))
      return Object.assign(node, mayEnd && random.chance(0.12) && { type: 'final' });
    const isParallel = random.chance(0.25);
    const keys = ['a', 'b', 'c'].slice(0, random.integer(2, 3));
    node.states = Object.fromEntries(keys.map((key) => [key, grow(id + key, depth + 1, !isParallel && key !== 'a')]));
    if (has('history') && !isParallel && depth > 0) {
      node.states.h = { id: `${id}h`, type: 'history', history: random.pick(['shallow', 'deep']) };
      nodes.push(node.states.h);
    }
    return Object.assign(node, isParallel ? { type: 'parallel' } : { initial: 'a' });
  };
  const root = grow('m', 0, false);
  const actions = (word: string, kinds = features) => {
    const all = actionsOf(outside, word);
    return [note(word), random.pick(['plain', ...kinds].flatMap((kind) => all[kind] ?? []))];
  };
  const transition = (word: string, limit = 400) => {
    const rest = random.integer(0, 5);
    const raises = random.chance(0.1);
    return {
      ...(random.chance(0.8) && { target: `#${random.pick(nodes.slice(1)).id}` }),
      // The limits end all loops.
      guard: ({ context }: Any) => context.count % 4 !== rest && context.count < (raises ? 40 : limit),
      actions: [...actions(word), ...(raises ? [raise({ type: 'C' })] : [])],
    };
  };
  const calm = features.filter((feature) => feature !== 'throws' && feature !== 'self');
  for (const node of nodes.filter(({ type }) => type !== 'history')) {
    const { id } = node;
    Object.assign(node, { entry: actions(`+${id}`, calm), exit: actions(`-${id}`, calm) });
    if (node.type === 'final') continue;
    node.on = Object.fromEntries(
      ['A', 'B', 'C'].filter(() => random.chance(0.5)).map((type) => [type, transition(id + type)]),
    );
    if (node === root) continue;
    if (random.chance(0.1)) node.always = transition(`${id} always`, 20);
    if (random.chance(0.3))
      node.after = { [random.pick([10, 40, has('deadlines') ? 'left' : 70])]: transition(`${id} after`) };
    if (node.states) node.onDone = transition(`${id} done`, 60);
    if (!has('invokes') || random.chance(0.5)) continue;
    const src = random.pick(['call', 'echo', 'child']);
    const input = src === 'child' ? childInput : ({ context }: Any) => `${id} ${context.count}`;
    node.invoke = {
      src,
      input,
      onDone: transition(`${id} result`),
      ...(random.chance(0.7) && { onError: transition(`${id} error`) }),
    };
  }
  const hasActors = has('invokes') || has('spawns');
  if (hasActors)
    Object.assign(root.on, {
      POKE: { actions: toChildren('child', 'POKE') },
      ECHO: { actions: toChildren('echo', 'ECHO') },
    });
  return createMachine(
    {
      ...root,
      context: ({ input }: Any) => ({ ...input, count: 0, last: [] }),
      output: ({ context }: Any) => context.count,
    },
    { actors: hasActors ? actorsOf(outside) : {}, delays: { left: ({ context }: Any) => 20 - (context.count % 30) } },
  );
}
