// An edit cancels the running queries, which have already left the queue, so their pages stay outdated. The fix lets
// the queries finish first.
// Report: https://github.com/gatsbyjs/gatsby/pull/26940
import type { MachineProperty } from '@synod/testgen';
import { assign, fromPromise, setup } from 'xstate';

type Page = 'home' | 'about';

interface Context {
  outdated: Page[];
  queued: Page[];
  running: Page[];
}

const add = (pages: Page[], page: Page) => (pages.includes(page) ? pages : [...pages, page]);

const createQueryRunner = (isFixed: boolean) =>
  setup({
    types: { context: {} as Context, events: {} as { type: 'EDIT'; page: Page } },
    actors: { runQueries: fromPromise<void, Page[]>(async () => {}) },
    actions: {
      enqueue: assign(({ context, event }) => ({
        outdated: add(context.outdated, event.page),
        queued: add(context.queued, event.page),
      })),
      takeQueue: assign(({ context }) => ({ running: context.queued, queued: [] })),
      publish: assign(({ context: { outdated, queued, running } }) => ({
        outdated: outdated.filter((page) => queued.includes(page) || !running.includes(page)),
        running: [],
      })),
    },
  }).createMachine({
    id: 'queries',
    context: { outdated: [], queued: [], running: [] },
    initial: 'idle',
    states: {
      idle: {
        always: { guard: ({ context }) => context.queued.length > 0, target: 'running' },
        on: { EDIT: { actions: 'enqueue' } },
      },
      running: {
        entry: 'takeQueue',
        invoke: {
          src: 'runQueries',
          input: ({ context }) => context.running,
          onDone: { target: 'idle', actions: 'publish' },
          onError: 'failed',
        },
        on: { EDIT: isFixed ? { actions: 'enqueue' } : { actions: 'enqueue', target: 'idle' } },
      },
      failed: { type: 'final' },
    },
  });

export const racy = createQueryRunner(false);
export const fixed = createQueryRunner(true);

export const properties: MachineProperty<Context>[] = [
  {
    name: 'An idle runner leaves no page outdated',
    about: 'The runner rests only after it has run the query of every outdated page.',
    kind: 'always',
    holds: ({ value, context }) => value !== 'idle' || context.outdated.length === 0,
  },
];
