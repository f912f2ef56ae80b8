import { assign, emit } from '@synod/statechart/internal';
import { setup } from 'xstate';

export interface ActivationContext {
  /** The fencing token of the entity's shard. */
  readonly token: number;
  /** Whether an earlier write under `token` may still take effect. */
  readonly owesFence: boolean;
  /** The stored step whose action has thrown, until its undo is stored. */
  readonly undo: { readonly token: number; readonly revision: number } | null;
  /** The `revision` of the last `Loaded`. */
  readonly revision: number | null;
}

export type ActivationEvent =
  | { readonly type: 'Activate'; readonly token: number }
  | {
      readonly type: 'Loaded';
      /** The number of the entity's last step. Null if no undo is owed, or none can be stored. */
      readonly revision: number | null;
      /** Whether the row's column `status` differs from its data. */
      readonly isMislabelled: boolean;
      readonly isDeletionOnFullDisk: boolean;
      /** Whether the shard has another token. Such a load is `Refused`, unless it is for a read. */
      readonly isDeposed: boolean;
    }
  /** Without `hasWrites`, the steps have only effects. */
  | { readonly type: 'Stepped'; readonly hasWrites: boolean }
  | { readonly type: 'ActionThrew'; readonly revision: number }
  | { readonly type: 'Acted'; readonly isParked: boolean }
  /** `Refused`: the store's call has had no effect. `Unknown`: it may take effect at any time. */
  | { readonly type: 'Committed' | 'Confirmed' | 'Refused' | 'Unknown' }
  | { readonly type: 'Unchanged' | 'Drain' | 'QueueEmpty' | 'Close' };

/** The work that the chart asks of its owner. Each is an action that emits an event of the same name. */
const COMMANDS = [
  'loadRow',
  'rewriteRow',
  'repeatUndo',
  'takeSteps',
  'commitSteps',
  'compareRevision',
  'answerUnchanged',
  'carryOut',
  'dropMachine',
  'keepFirstRequest',
  'queueStop',
  'unload',
] as const;

export type ActivationCommand = (typeof COMMANDS)[number];

type Emitted = { readonly type: ActivationCommand };

const command = (type: ActivationCommand) =>
  emit<ActivationContext, ActivationEvent, undefined, ActivationEvent, Emitted>({ type });

const commands = Object.fromEntries(COMMANDS.map((type) => [type, command(type)]));

export const activationRules = setup({
  types: {} as { context: ActivationContext; events: ActivationEvent; emitted: Emitted },
  guards: {
    mayOnlyDelete: ({ context, event }) => context.owesFence && event.type === 'Loaded' && event.isDeletionOnFullDisk,
    mustRewrite: ({ context, event }) => context.owesFence || (event.type === 'Loaded' && event.isMislabelled),
    isDeposed: ({ event }) => event.type === 'Loaded' && event.isDeposed,
    // With a later token, an owner in between may have acknowledged the step.
    mustRepeatUndo: ({ context: { undo, token, revision } }) =>
      undo?.revision === revision && (token === undo.token || token === undo.token + 1),
    owesFence: ({ context }) => context.owesFence,
    owesWrite: ({ context }) => context.owesFence || context.undo !== null,
    hasWrites: ({ event }) => event.type === 'Stepped' && event.hasWrites,
    isParked: ({ event }) => event.type === 'Acted' && event.isParked,
  },
  actions: {
    ...(commands as Record<ActivationCommand, ReturnType<typeof command>>),
    // A new token fences all earlier writes.
    adoptToken: assign(({ context, event }) =>
      event.type === 'Activate' && event.token !== context.token ? { token: event.token, owesFence: false } : {},
    ),
    noteRevision: assign(({ event }) => (event.type === 'Loaded' ? { revision: event.revision } : {})),
    oweFence: assign({ owesFence: true }),
    clearFence: assign({ owesFence: false }),
    oweUndo: assign(({ context: { token, revision }, event }) => ({
      undo: { token, revision: event.type === 'ActionThrew' ? event.revision : (revision as number) },
    })),
    clearUndo: assign({ undo: null }),
  },
});
