import { type Address, defineProtocol, type HostInput, peerAddresses, rulesFor } from '@synod/protocol';
import { setup } from 'xstate';
import { checkCountSettings } from '../_shared/store/settings.ts';
import * as messages from './messages.ts';
import { story } from './story.ts';

export interface GeneralInput extends HostInput {
  /** The node of the other general. */
  readonly peer: string;
  /** Whether this general sends the first messenger. */
  readonly isFirst: boolean;
  /** The number of messengers that both generals send together if none is captured. */
  readonly messengers: number;
  /** He attacks if at least this many messengers have reached him. Default: all that are meant for him. */
  readonly needs?: number;
  /** The time until dawn. Default 1,000. */
  readonly nightMs?: number;
}

export interface GeneralContext {
  readonly peer: Address;
  readonly isFirst: boolean;
  readonly messengers: number;
  readonly needs: number;
  readonly nightMs: number;
  /** The number of messengers that have reached him. He knows nothing else about the other general. */
  readonly received: number;
}

/** Emitted when a general decides whether to attack. */
export interface Decided {
  readonly type: 'decided';
  readonly attacks: boolean;
}

export const { types, guard, act, delay } = rulesFor<{
  context: GeneralContext;
  event: messages.GeneralEvent;
  input: GeneralInput;
  message: messages.GeneralMessage;
  emitted: Decided;
}>();

/** How many of the messengers are meant for a general: the even ones for the first, the odd ones for the second. */
export const messengersFor = (isFirst: boolean, messengers: number): number =>
  isFirst ? Math.floor(messengers / 2) : Math.ceil(messengers / 2);

const guards = {
  isNext: guard('Messenger', ({ isFirst, received }, { number }) => number === 2 * received + (isFirst ? 2 : 1)),
  isConvinced: guard(({ received, needs }) => received >= needs),
};

const actions = {
  propose: act(({ isFirst, peer }) =>
    isFirst ? { send: { to: peer, message: { type: 'Messenger', number: 1 } } } : {},
  ),
  confirm: act('Messenger', ({ received, messengers }, { number }) => ({
    change: { received: received + 1 },
    ...(number < messengers && { reply: { type: 'Messenger', number: number + 1 } }),
  })),
  attack: act(() => ({ emit: { type: 'decided', attacks: true } })),
  stay: act(() => ({ emit: { type: 'decided', attacks: false } })),
};

const machine = setup({ types, guards, actions, delays: { dawn: delay(({ nightMs }) => nightMs) } }).createMachine({
  id: 'general',
  context: ({ input }) => {
    const { self, peer, isFirst, messengers, needs = messengersFor(isFirst, messengers), nightMs = 1_000 } = input;
    checkCountSettings(self, { messengers, nightMs });
    return { peer: peerAddresses([peer], self)[0] as Address, isFirst, messengers, needs, nightMs, received: 0 };
  },
  initial: 'waiting',
  states: {
    waiting: {
      entry: 'propose',
      on: {
        Messenger: { guard: 'isNext', actions: 'confirm', description: 'Confirm each messenger but the last of all' },
      },
      after: {
        dawn: [
          { guard: 'isConvinced', target: 'attacking', actions: 'attack', description: 'Enough messengers have come' },
          { target: 'staying', actions: 'stay', description: 'Too few messengers have come' },
        ],
      },
    },
    attacking: {},
    staying: {},
  },
});

/**
 * One of the two generals of Gray, *Notes on Data Base Operating Systems* (1978).
 * One lost message can make him attack alone.
 */
export const general = defineProtocol({
  name: 'two-generals',
  channels: 'lossy',
  machine,
  messages: { Messenger: messages.messenger },
  view: {
    facts: { received: 'received', needs: 'needs' },
    story,
    meanings: { waiting: 'waiting', attacking: 'active', staying: 'idle' },
    arrows: {
      'waiting > attacking': 'is convinced at dawn',
      'waiting > staying': 'is in doubt at dawn',
    },
  },
});
