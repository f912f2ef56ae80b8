import { type Address, defineProtocol, type HostInput, type Received, rulesFor, upTo } from '@synod/protocol';
import { setup } from 'xstate';
import type { Key } from '../crypto.ts';
import { replies, requests } from '../messages.ts';
import { TICKET } from '../parts.ts';
import { SHARED_PROTOCOL_OPTIONS } from '../settings.ts';
import { intruderStory } from '../story.ts';
import { cachedUnseal } from './cached-crypto.ts';
import { forgeableMessages, INTRUDER_KEY, type PublicValues } from './compose.ts';
import { extendKnowledge, type IntruderKnowledge, type OverheardMessage, ticketsIn } from './knowledge.ts';

export interface IntruderInput extends HostInput {
  /** The intruder's own keys, as a registered user and as a registered service. */
  readonly keys: readonly Key[];
  readonly vocabulary: PublicValues;
  /** The receivers of each message type. */
  readonly receivers: Readonly<Record<OverheardMessage['type'], readonly Address[]>>;
  /** How many messages the intruder may compose. It may pass on and replay any number. */
  readonly forgeries: number;
}

export interface IntruderContext
  extends IntruderKnowledge,
    Pick<IntruderInput, 'vocabulary' | 'receivers' | 'forgeries'> {
  /** The number of timers that are set: one for each move that it can make. */
  readonly moves: number;
}

interface Move {
  readonly type: 'intruder.replay' | 'intruder.forge';
  readonly to: Address;
  readonly message: OverheardMessage;
}

/**
 * Leaks the session keys of all tickets so far that `key` decrypts, as a break-in at a client would.
 * `key` itself stays secret.
 */
interface Compromise {
  readonly type: 'intruder.compromise';
  readonly key: Key;
}

const { types, guard, act, delay } = rulesFor<{
  context: IntruderContext;
  event:
    | Received<OverheardMessage | { readonly type: 'KRB_ERROR' }>
    | (Move & { readonly type: 'intruder.replay' })
    | (Move & { readonly type: 'intruder.forge' })
    | Compromise;
  input: IntruderInput;
  message: OverheardMessage;
  emitted: never;
}>();

const HEARD = ['KRB_AS_REQ', 'KRB_AS_REP', 'KRB_TGS_REQ', 'KRB_TGS_REP', 'KRB_AP_REQ', 'KRB_AP_REP'] as const;

const guards = { hasNoMove: guard(({ moves }) => moves === 0) };

const actions = {
  analyse: act(HEARD, (intruder, { from: _, at: __, ...message }) => ({
    change: extendKnowledge(intruder, { heard: [message] }),
  })),
  // Errors reveal nothing to the intruder, and a forged error has the same effect on a client as a timeout.
  ignoreError: act('KRB_ERROR', () => ({})),
  learnOldKeys: act('intruder.compromise', (intruder, { key }) => {
    const keys = ticketsIn(intruder.heard).flatMap(({ encPart }) => cachedUnseal(TICKET, key, encPart)?.key ?? []);
    return { change: extendKnowledge(intruder, { keys }) };
  }),
  // Sets one timer per possible move. The machine is deterministic, but the checker explores each timer firing first.
  offerMoves: act((intruder) => {
    const { heard, forgeries, vocabulary, receivers } = intruder;
    const movesOf = <T extends Move['type']>(type: T, messages: readonly OverheardMessage[]) =>
      messages.flatMap((message) => receivers[message.type].map((to) => ({ type, to, message })));
    const forged = forgeries > 0 ? forgeableMessages(intruder, vocabulary) : [];
    const moves = [...movesOf('intruder.replay', heard), ...movesOf('intruder.forge', forged)];
    return {
      change: { moves: moves.length },
      set: moves.map((event, at) => ({ id: `move.${at + 1}`, delayMs: 1, event })),
    };
  }),
  dropMoves: act(({ moves }) => ({ change: { moves: 0 }, cancel: upTo(moves).map((move) => `move.${move}`) })),
  inject: act(['intruder.replay', 'intruder.forge'], (_, { to, message }) => ({ send: { to, message } })),
  countForgery: act(({ forgeries }) => ({ change: { forgeries: forgeries - 1 } })),
};

/**
 * Dolev and Yao, *On the Security of Public Key Protocols* (1983).
 * The intruder is the network: only messages that it forwards arrive.
 */
const machine = setup({ types, guards, actions, delays: { pause: delay(() => 1) } }).createMachine({
  id: 'intruder',
  context: ({ input: { keys, vocabulary, receivers, forgeries } }) => ({
    ...extendKnowledge({ heard: [], keys: [] }, { keys: [...keys, INTRUDER_KEY] }),
    ...{ vocabulary, receivers, forgeries, moves: 0 },
  }),
  on: {
    ...Object.fromEntries(HEARD.map((type) => [type, { actions: 'analyse' } as const])),
    KRB_ERROR: { actions: 'ignoreError' },
    'intruder.compromise': { actions: 'learnOldKeys' },
  },
  initial: 'listening',
  states: {
    listening: { after: { pause: { target: 'choosing' } } },
    choosing: {
      entry: 'offerMoves',
      exit: 'dropMoves',
      always: { guard: 'hasNoMove', target: 'listening' },
      on: {
        'intruder.replay': { target: 'listening', actions: 'inject', description: 'Anything that it has heard' },
        'intruder.forge': {
          target: 'listening',
          actions: ['inject', 'countForgery'],
          description: 'Anything that it can build',
        },
      },
    },
  },
});

/** The intruder's protocol, for models only. */
export const intruder = defineProtocol({
  name: 'kerberos-intruder',
  channels: 'lossy',
  machine,
  messages: { ...requests, ...replies },
  secrets: SHARED_PROTOCOL_OPTIONS.secrets,
  view: { story: intruderStory },
});
