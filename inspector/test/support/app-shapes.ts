import { createMachine } from 'xstate';

// Machines with shapes that are common in apps.

const each = <T>(keys: readonly string[], make: (key: string, at: number) => T) =>
  Object.fromEntries(keys.map((key, at) => [key, make(key, at)]));

const menu = { RETURN_TO_MENU: 'idle' };

/** A flow with a loop, whose states all lead back to the menu. */
export const drill = createMachine({
  id: 'drill',
  initial: 'idle',
  states: {
    idle: { on: { START: 'selectingCategory', VIEW_PROGRESS: 'viewingProgress' } },
    viewingProgress: { on: menu },
    selectingCategory: { on: { SELECT_CATEGORY: 'selectingPosition', SELECT_OFFENSE: 'selectingBase', ...menu } },
    selectingPosition: { on: { SELECT_POSITION: 'drilling', ...menu } },
    selectingBase: { on: { SELECT_BASE: 'drilling', ...menu } },
    drilling: {
      initial: 'presentingScenario',
      on: menu,
      states: {
        presentingScenario: { on: { SUBMIT_ANSWER: 'showingFeedback' } },
        showingFeedback: {
          on: { NEXT_SCENARIO: [{ guard: 'hasMoreScenarios', target: 'presentingScenario' }, '#drill.complete'] },
        },
      },
    },
    complete: { on: { PLAY_AGAIN: 'drilling', ...menu } },
  },
});

const setters = Array.from({ length: 39 }, (_, at) => `setField${at}`);

/** Handlers without states. */
export const store = createMachine({
  id: 'store',
  context: { edits: 0 },
  on: {
    SAVE: { guard: ({ context }) => context.edits > 0 },
    ...each(setters, () => ({ actions: 'storeTheNewValue' })),
  },
});

const STEPS = ['viewing', 'editing', 'validating', 'saving', 'saved'];
const cycle = () => ({
  initial: 'viewing',
  states: each(STEPS, (_, at) => ({ on: { NEXT: STEPS[(at + 1) % STEPS.length] as string } })),
});
const TABS = ['profile', 'billing', 'privacy', 'devices', 'members', 'exports'];

/** Compound states, among which the root's handlers choose. */
export const settings = createMachine({
  id: 'settings',
  initial: 'profile',
  on: Object.fromEntries(TABS.map((tab) => [`OPEN_${tab}`, `.${tab}`])),
  states: each(TABS, cycle),
});

export const player = createMachine({
  id: 'player',
  type: 'parallel',
  states: each(['playback', 'volume', 'captions', 'quality', 'network', 'display'], cycle),
});

/** The chart of the example shop. */
export const order = createMachine({
  id: 'order',
  initial: 'cart',
  on: { NOTE: { guard: 'isManager' } },
  states: {
    cart: { on: { PAY: { guard: 'isCustomer and isPayable', target: 'paying' } }, after: { 86400000: 'expired' } },
    paying: {
      on: {
        'xstate.done.actor.charge': [
          { guard: 'isApproved', target: 'paid' },
          { guard: 'mayTryAnotherCard', target: 'cart' },
          'cancelled',
        ],
        'xstate.error.actor.charge': [{ guard: 'mayRetry', target: 'waiting' }, 'stalled'],
      },
    },
    waiting: { after: { 500: 'paying' } },
    stalled: { on: { RETRY: { guard: 'isCustomer or isManager', target: 'paying' } } },
    paid: { on: { REFUND: { guard: 'isManager', target: 'refunding' } } },
    refunding: { on: { 'xstate.done.actor.refund': 'refunded', 'xstate.error.actor.refund': 'refundStalled' } },
    refundStalled: { on: { REFUND: { guard: 'isManager', target: 'refunding' } } },
    refunded: { type: 'final' },
    cancelled: { type: 'final' },
    expired: { type: 'final' },
  },
});
