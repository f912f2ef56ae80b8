import type { Address } from '@synod/protocol';
import * as v from 'valibot';
import { KEYS_AND_VALUES } from '../_shared/store/messages.ts';
import {
  act,
  type ChordContext,
  type ChordEffects,
  guard,
  type KeyFailed,
  type Lookup,
  type LookupHop,
} from './context.ts';
import {
  type ChordPeer,
  fingerStart,
  IDENTIFIER_BITS,
  type Identifier,
  identifierOf,
  lastFingerIndexTo,
} from './identifiers.ts';
import { itemSchema, type KeyRequest } from './messages.ts';
import { isCloserSuccessor } from './ring.ts';
import { nextHopsTo, ownsIdentifier } from './routing.ts';

// The requester's side of a lookup. Lookups are iterative, so the requester queries each node on the path itself.

/** Correct fingers halve the distance with each hop. A lookup that takes twice as many hops gives up. */
const LONGEST_PATH = 2 * IDENTIFIER_BITS;

const REMEDIES = {
  REQUEST_INVALID: `${KEYS_AND_VALUES}; and as version a whole number from 0.`,
  NOT_A_MEMBER: 'This node is not a member of the ring; ask a member, or wait for the event "range".',
  OWNER_UNREACHABLE: 'No node on the way to the key answered; try again.',
} as const;

const failure = (code: KeyFailed['code'], { request, id, path = [], silent = [] }: Partial<Lookup>): KeyFailed[] =>
  request ? [{ type: 'failed', ...request, ...(id && { id }), code, message: REMEDIES[code], path, silent }] : [];

const requestOf = ({ key, tag }: KeyRequest) => ({ key, ...(tag !== undefined && { tag }) });
const timerOf = (name: string): string => `lookup.${name}`;
const named = ({ lookups }: ChordContext, name: string) => lookups.find((each) => each.name === name);
const without = ({ lookups }: ChordContext, name: string) => lookups.filter((each) => each.name !== name);
const hops = (asks: LookupHop['asks'], nodes: readonly Address[]): LookupHop[] => nodes.map((to) => ({ to, asks }));
const along = ({ preceding, owners }: ReturnType<typeof nextHopsTo>) => [
  ...hops('way', preceding),
  ...hops('owner', owners),
];

const firstHops = (node: ChordContext, id: Identifier): LookupHop[] =>
  ownsIdentifier(node, id) ? hops('owner', [node.self.address]) : along(nextHopsTo(node, id));

/** Queries the best remaining candidate. The lookup fails if there is none, or if its path is too long. */
function proceed(node: ChordContext, lookup: Lookup): ChordEffects {
  const { name, id, path, silent, request, put } = lookup;
  const next = lookup.next.filter(({ to, asks }) => !silent.includes(to) && (asks === 'owner' || !path.includes(to)));
  const lookups = without(node, name);
  const timer = timerOf(name);
  if (!next[0] || path.length > LONGEST_PATH)
    return { change: { lookups }, cancel: timer, emit: failure('OWNER_UNREACHABLE', lookup) };
  const { to, asks } = next[0];
  const forOwner = asks === 'owner' && request && { key: request.key, ...(put && { put }) };
  return {
    change: { lookups: [...lookups, { ...lookup, next }] },
    send: { to, message: { type: 'FindSuccessor', lookup: name, id, asks, silent, ...forOwner } },
    cancel: timer,
    set: { id: timer, delayMs: node.timeoutMs, event: { type: 'lookup.timeout', lookup: name } },
  };
}

/** Starts a lookup and applies `change` to the context, unless a lookup of this name is in progress. */
function begin(node: ChordContext, lookup: Omit<Lookup, 'path' | 'silent'>, change: Partial<ChordContext> = {}) {
  if (named(node, lookup.name)) return {};
  const effects = proceed(node, { ...lookup, path: [], silent: [] });
  return { ...effects, change: { ...effects.change, ...change } };
}

/** One answer repairs all fingers that start before the node found, so a round takes about log N lookups and not m. */
function withFinger({ self, fingers, nextFinger: index, bits }: ChordContext, found: ChordPeer) {
  const last = lastFingerIndexTo(self.id, found.id, index, bits);
  const others = fingers.filter((finger) => finger.index < index || finger.index > last);
  return { fingers: [...others, { index, ...found }].sort((a, b) => a.index - b.index), nextFinger: (last % bits) + 1 };
}

export const guards = {
  isAwaited: guard(['Closer', 'Found'], (node, { lookup: name, id, from }) => {
    const lookup = named(node, name);
    return lookup?.id === id && lookup.next[0]?.to === from;
  }),
};

export const actions = {
  findOwner: act(['chord.lookup', 'chord.put'], (node, event) => {
    const { key } = event;
    const request = requestOf(event);
    if (!v.is(itemSchema.entries.key, key) || (event.type === 'chord.put' && !v.is(itemSchema, event)))
      return { emit: failure('REQUEST_INVALID', { request }) };
    const id = identifierOf(key, node.bits);
    const put = event.type === 'chord.put' && { put: { key, value: event.value, version: event.version } };
    const lookup = { name: `${node.nextRequest}`, id, next: firstHops(node, id), request, ...put };
    return begin(node, lookup, { nextRequest: node.nextRequest + 1 });
  }),
  refuse: act(['chord.lookup', 'chord.put'], (_, event) => ({
    emit: failure('NOT_A_MEMBER', { request: requestOf(event) }),
  })),
  findPlace: act((node) => {
    // A rejoining node also tries its former successors.
    const known = [...node.contacts, ...node.successors.map(({ address }) => address)];
    const others = known.filter((contact) => contact !== node.self.address);
    return begin(node, { name: 'join', id: node.self.id, next: hops('place', others) });
  }),
  fixFinger: act((node) => {
    const id = fingerStart(node.self.id, node.nextFinger, node.bits);
    return begin(node, { name: 'finger', id, next: firstHops(node, id) });
  }),
  /** Joins the rings that a partition has separated. The paper only suggests such a lookup, as future work. */
  findOwnSuccessor: act((node) => {
    const { self, bits, contacts, nextContact } = node;
    const next = hops('way', [contacts[nextContact] as Address]);
    return begin(
      node,
      { name: 'merge', id: fingerStart(self.id, 1, bits), next },
      { nextContact: (nextContact + 1) % contacts.length },
    );
  }),

  hop: act('Closer', (node, answer) => {
    const lookup = named(node, answer.lookup) as Lookup;
    const closer = lookup.name === 'join' ? hops('place', answer.preceding) : along(answer);
    return proceed(node, {
      ...lookup,
      next: [...closer, ...lookup.next.slice(1)],
      path: [...lookup.path, answer.from],
    });
  }),
  bypass: act('lookup.timeout', (node, { lookup: name }) => {
    const lookup = named(node, name);
    return lookup?.next[0] ? proceed(node, { ...lookup, silent: [...lookup.silent, lookup.next[0].to] }) : {};
  }),
  conclude: act('Found', (node, { lookup: name, id, from: owner, ownerId, item }) => {
    const { request, path, silent } = named(node, name) as Lookup;
    const ended = { change: { lookups: without(node, name) }, cancel: timerOf(name) };
    if (request)
      return { ...ended, emit: { type: 'found', ...request, id, owner, path, silent, ...(item && { item }) } };
    if (name === 'finger')
      return { ...ended, change: { ...ended.change, ...withFinger(node, { address: owner, id: ownerId }) } };
    return isCloserSuccessor(node, ownerId) ? { ...ended, send: { to: owner, message: { type: 'GetState' } } } : ended;
  }),
  abandonLookups: act(({ lookups }) => ({
    change: { lookups: [] },
    cancel: lookups.map(({ name }) => timerOf(name)),
    emit: lookups.flatMap((lookup) => failure('NOT_A_MEMBER', lookup)),
  })),
};
