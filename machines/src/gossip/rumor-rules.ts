import { type Address, nextRandom, rulesFor } from '@synod/protocol';
import type { MembershipRefused } from '@synod/protocol/internal/host';
import { MAX_RUMOR_LENGTH } from './limits.ts';
import type { RumorEvent, RumorMessage } from './messages.ts';
import { drawPeers } from './peers.ts';
import type { RumorContext, RumorInput } from './rumor-context.ts';

/** The events that a rumour's actor emits. */
export type RumorEmitted =
  /** The site has heard the rumour. */
  | { readonly type: 'rumorHeard'; readonly update: string }
  /** The site has stopped spreading the rumour. */
  | { readonly type: 'interestLost' }
  | MembershipRefused;

export const { types, guard, act, delay } = rulesFor<{
  context: RumorContext;
  event: RumorEvent;
  input: RumorInput;
  message: RumorMessage;
  emitted: RumorEmitted;
}>();

interface Sent {
  readonly to: Address;
  readonly message: RumorMessage;
}

const pushes = ({ settings }: RumorContext): boolean => settings.exchange !== 'pull';
const pulls = ({ settings }: RumorContext): boolean => settings.exchange !== 'push';

/** In the blind variant, every contact counts, whether or not the other site knew the rumour. */
const ifBlind = ({ settings, contacts }: RumorContext): RumorContext['contacts'] =>
  settings.response === 'blind' ? 'unnecessary' : contacts;

/** Replies whether the rumour was already known. */
const giveFeedback = (known: boolean) =>
  act('Rumor', ({ settings }) => (settings.response === 'feedback' ? { reply: { type: 'RumorFeedback', known } } : {}));

export const delays = {
  cycle: delay(({ settings }) => settings.cycleMs),
};

export const guards = {
  pulls: guard(pulls),
  hasLostInterest: guard(({ isInterested }) => !isInterested),
  isTooLong: guard('rumor.start', (_, { update }) => update.length > MAX_RUMOR_LENGTH),
};

export const actions = {
  hear: act(['Rumor', 'rumor.start'], (_, { update }) => ({
    change: { update },
    emit: { type: 'rumorHeard', update },
  })),
  refuse: act('rumor.start', (_, { update }) => ({
    emit: {
      type: 'membershipRefused',
      code: 'RUMOR_TOO_LARGE',
      text: `The rumour has ${update.length} characters; keep it within ${MAX_RUMOR_LENGTH}, and what is larger elsewhere.`,
    },
  })),

  /** An infected site contacts a random site: it sends the rumour (push), asks for it (pull), or both. */
  contact: act((context) => {
    const [[peer], random] = drawPeers(context, 1);
    if (peer === undefined || context.update === null) return {};
    const send: Sent[] = [];
    if (pushes(context)) send.push({ to: peer, message: { type: 'Rumor', update: context.update } });
    if (pulls(context)) send.push({ to: peer, message: { type: 'RumorRequest' } });
    return { change: { random, contacts: pushes(context) ? ifBlind(context) : 'none' }, send };
  }),
  /** With pull, a site that is not infected asks a random site. */
  ask: act((context) => {
    if (!pulls(context)) return {};
    const [[peer], random] = drawPeers(context, 1);
    return peer === undefined ? {} : { change: { random }, send: { to: peer, message: { type: 'RumorRequest' } } };
  }),
  /** Pull: an infected site answers a request with the rumour. */
  answer: act('RumorRequest', (context) =>
    context.update === null
      ? {}
      : { change: { contacts: ifBlind(context) }, reply: { type: 'Rumor', update: context.update } },
  ),

  sayWasNews: giveFeedback(false),
  sayWasKnown: giveFeedback(true),
  /** Records feedback from a contact in this cycle. In the blind variant, there is no feedback. */
  takeFeedback: act('RumorFeedback', ({ contacts, settings }, { known }) =>
    settings.response === 'blind'
      ? {}
      : { change: { contacts: known && contacts !== 'necessary' ? 'unnecessary' : 'necessary' } },
  ),

  /**
   * Decides at the end of a cycle whether the site loses interest.
   * The `k` unnecessary contacts must be consecutive: one necessary contact in a cycle resets the counter.
   */
  judge: act(({ contacts, count, random, settings: { removal, k } }) => {
    if (contacts === 'none') return {};
    if (contacts === 'necessary') return { change: { contacts: 'none', count: 0 } };
    if (removal === 'counter') return { change: { contacts: 'none', count: count + 1, isInterested: count + 1 < k } };
    const [value, next] = k === 1 ? [0, random] : nextRandom(random);
    return { change: { contacts: 'none', random: next, isInterested: value >= 1 / k } };
  }),
  rest: act(() => ({ change: { count: 0 }, emit: { type: 'interestLost' } })),
};
