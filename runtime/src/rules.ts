import { actorOf, address, type Envelope, nodeOf, SynodError } from '@synod/protocol';
import { isActorName } from '@synod/protocol/internal/define';
import { isAskName, type PendingAsks } from './asks.ts';
import { printable } from './transport/text.ts';
import { SYSTEM_ACTOR } from './watches.ts';

type Allows = (peer: string, actor: string) => boolean;

/**
 * Which other node may reach which actors of this one: `{ 'db-*': ['*'], 'visitor-*': ['cart'] }`. A `*` at the end of
 * a name matches any suffix. A function is called for each message, so its answers may change; if it throws, the
 * message is refused.
 */
export type PeerRules = Readonly<Record<string, readonly string[]>> | Allows;

/** Messages to `system` that concern the actor which they name. */
const ABOUT_ACTOR: ReadonlySet<string> = new Set(['Watch', 'Unwatch', 'Observe', 'Unobserve']);

/** Replies to this node's `system` address. Their handlers accept them only from the node that was asked. */
const ANSWERS: ReadonlySet<string> = new Set(['Watching', 'Terminated', 'Observed', 'Refused']);

/** @throws SynodError `RULES_INVALID`. */
export function readRules(rules: PeerRules): Allows {
  if (typeof rules === 'function') return rules;
  const all = Object.entries(rules).map(([peers, actors]) => {
    if (!Array.isArray(actors)) throw invalid(peers);
    return { isPeer: matcher(peers), actors: actors.map(matcher) };
  });
  return (peer, actor) => all.some(({ isPeer, actors }) => isPeer(peer) && actors.some((isActor) => isActor(actor)));
}

function matcher(pattern: string): (name: string) => boolean {
  if (typeof pattern !== 'string' || !isActorName(pattern.replace(/\*$/, 'x'))) throw invalid(String(pattern));
  const beginning = pattern.slice(0, -1);
  return pattern.endsWith('*') ? (name) => name.startsWith(beginning) : (name) => name === pattern;
}

const invalid = (pattern: string) =>
  new SynodError(
    'RULES_INVALID',
    `Invalid rule at "${printable(pattern)}"; write { node: ['actor'] }, with names that may end with "*".`,
  );

/**
 * Returns an error if the rules refuse a message from another node. A reply from the node that was asked is always
 * allowed.
 */
export function refuseByRules(
  allows: Allows,
  asks: PendingAsks,
  { from, to, message }: Envelope,
): SynodError | undefined {
  const peer = nodeOf(from);
  let actor = actorOf(to);
  if (asks.mayAnswer(to, peer)) return undefined;
  if (actor === SYSTEM_ACTOR) {
    if (ANSWERS.has(message.type)) return undefined;
    if (ABOUT_ACTOR.has(message.type) && 'actor' in message && typeof message.actor === 'string') actor = message.actor;
  }
  let todo = 'add a rule if it should';
  try {
    // Compare with true, because a promise would be truthy.
    if (allows(peer, actor) === true) return undefined;
  } catch {
    todo = 'the function rules failed, so handle its errors there';
  }
  return new SynodError('ACTOR_FORBIDDEN', `${peer} may not reach ${printable(actor)} on ${nodeOf(to)}; ${todo}.`);
}

/**
 * Returns an error if a message must be refused because a member has passed it on. That member's rules apply to its
 * page, and it cannot give a page more rights here than it has itself.
 */
export function refuseRelayed(
  allows: Allows | undefined,
  asks: PendingAsks,
  envelope: Envelope,
): SynodError | undefined {
  const { from, to, via = '', isForbidden } = envelope;
  const isAnswer = isAskName(actorOf(to));
  if (isAnswer ? !asks.mayAnswer(to, nodeOf(from)) : isForbidden)
    return new SynodError(
      'ACTOR_FORBIDDEN',
      `${nodeOf(from)} may not reach ${printable(to)}; add a rule on ${via} if it should.`,
    );
  return isAnswer
    ? undefined
    : allows && refuseByRules(allows, asks, { ...envelope, from: address(SYSTEM_ACTOR, via) });
}
