// An editor holds back a patch that sets a default style until the user types. By then another editor has set the
// style, and the patch overwrites it. The fix discards the patch when a remote one arrives.
// Report: https://github.com/portabletext/editor/commit/30f57d39b902eb2022d96f42bf8a935bdc6b9c6d
import type { MachineProperty } from '@synod/testgen';
import { assign, fromCallback, setup } from 'xstate';

type Style = 'plain' | 'bold';

interface Context {
  shown: Style;
  stored: Style | null;
  deferred: Style | null;
}

type EditorEvent = { type: 'TYPE' } | { type: 'REMOTE_PATCH'; style: Style };

const createEditor = (isFixed: boolean) =>
  setup({
    types: { context: {} as Context, events: {} as EditorEvent },
    actors: {
      socket: fromCallback(({ sendBack }) => {
        const timer = setTimeout(() => sendBack({ type: 'REMOTE_PATCH', style: 'bold' }), 500);
        return () => clearTimeout(timer);
      }),
    },
  }).createMachine({
    id: 'editor',
    context: { shown: 'plain', stored: null, deferred: 'plain' },
    invoke: { id: 'socket', src: 'socket', onError: '.offline' },
    on: {
      REMOTE_PATCH: {
        actions: assign(({ context, event }) => ({
          shown: event.style,
          stored: event.style,
          deferred: isFixed ? null : context.deferred,
        })),
      },
    },
    initial: 'pristine',
    states: {
      pristine: { on: { TYPE: 'edited' } },
      edited: { entry: assign(({ context }) => ({ stored: context.deferred ?? context.stored, deferred: null })) },
      offline: { type: 'final' },
    },
  });

export const racy = createEditor(false);
export const fixed = createEditor(true);

export const properties: MachineProperty<Context>[] = [
  {
    name: 'The editor shows the stored style',
    about: 'The style on the screen is the one in the store, or plain if none is stored.',
    kind: 'always',
    holds: ({ context }) => context.shown === (context.stored ?? 'plain'),
  },
];
