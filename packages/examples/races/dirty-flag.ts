// A file changes during a build. The end of the build clears the dirty flag, so the change is never built. The fix
// clears the flag when the build starts.
// Report: https://github.com/gatsbyjs/gatsby/pull/28237
import type { MachineProperty } from '@synod/testgen';
import { assign, fromPromise, setup } from 'xstate';

interface Context {
  source: string;
  bundled: string;
  isDirty: boolean;
}

const createBundler = (isFixed: boolean) =>
  setup({
    types: { context: {} as Context, events: {} as { type: 'FILE_CHANGED'; source: string } | { type: 'RETRY' } },
    actors: { compile: fromPromise(async () => {}) },
    actions: {
      markClean: assign({ isDirty: false }),
      readSource: assign({ bundled: ({ context }) => context.source }),
    },
  }).createMachine({
    id: 'bundler',
    context: { source: '', bundled: '', isDirty: false },
    on: { FILE_CHANGED: { actions: assign({ source: ({ event }) => event.source, isDirty: true }) } },
    initial: 'watching',
    states: {
      watching: { always: { guard: ({ context }) => context.isDirty, target: 'building' } },
      building: {
        entry: isFixed ? ['readSource', 'markClean'] : 'readSource',
        invoke: {
          src: 'compile',
          onDone: { target: 'watching', actions: isFixed ? [] : 'markClean' },
          onError: 'failed',
        },
      },
      failed: { on: { RETRY: 'building' } },
    },
  });

export const racy = createBundler(false);
export const fixed = createBundler(true);

export const properties: MachineProperty<Context>[] = [
  {
    name: 'An idle bundler has built the latest source',
    about: 'While the bundler only watches, its bundle includes the last change.',
    kind: 'always',
    holds: ({ value, context }) => value !== 'watching' || context.bundled === context.source,
  },
];
