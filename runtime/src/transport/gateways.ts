import { type Envelope, nodeOf } from '@synod/protocol';
import type { Clock } from '../clock.ts';
import { isOfSession, isSessionCall } from '../session/envelopes.ts';
import { ENCODED, type EncodedEnvelope } from './codec.ts';

/*
 * A page is connected to one member, its gateway. Another member has no address for it, so it gives the first message
 * of its session to all members. The gateway passes that on, and the page answers by the same way:
 *
 *   member b ---- to page, via a ----> member a ---- from b, via a ----> page
 *   member b <--- from page, via a --- member a <--- to b, via a ------- page
 *
 * A member believes another member only about a page to which it has sent something itself. A page believes only a
 * server that it has dialled with its token. The gateway's rules apply to the page's messages for all members.
 */

/** Maximum number of nodes whose gateways are remembered. A session finds a forgotten one again. */
const MAX_ROUTES = 65_536;

/** After this long without a message through its gateway, a page may have moved to another one. */
const STALE_MS = 2_000;

interface Route {
  /** Undefined during the first search. */
  readonly gateway: string | undefined;
  readonly heardAt: number;
}

/** The transport's interface for `Gateways`. */
export interface GatewaysHost {
  readonly self: () => string;
  readonly clock: Clock;
  /** The other members of the cluster. */
  members(): readonly string[];
  isMember(node: string): boolean;
  /** Whether this node is connected to `node`, or has its address. */
  reaches(node: string): boolean;
  /** Whether `node` is connected to this one with a token. */
  isPage(node: string): boolean;
  /** Whether this node is connected to `node` with a token. */
  isServer(node: string): boolean;
  /** Whether this node's rules allow an envelope. */
  allows(envelope: Envelope): boolean;
  /** Sends an envelope to `node`, whoever its receiver is. */
  sendTo(node: string, envelope: Envelope): void;
}

/** Carries the messages between a page and the members to which it is not connected. */
export class Gateways {
  readonly #host: GatewaysHost;
  readonly #routes = new Map<string, Route>();

  constructor(host: GatewaysHost) {
    this.#host = host;
  }

  /**
   * Sends an envelope towards a node that this one does not reach. Returns `sent`, or `searching` if its session should
   * try again, or `unknown`.
   */
  send(node: string, envelope: Envelope): 'sent' | 'searching' | 'unknown' {
    const host = this.#host;
    const route = this.#routes.get(node);
    const gateway = route?.gateway;
    const isStale = !route || host.clock.now() - route.heardAt > STALE_MS;
    const members = isOfSession(envelope) && (isStale || !gateway) ? host.members() : [];
    if (members.length > 0 && isSessionCall(envelope)) {
      if (!route) this.#remember(node, { gateway, heardAt: Number.NEGATIVE_INFINITY });
      for (const member of members) host.sendTo(member, through(member, envelope));
    } else if (gateway !== undefined) host.sendTo(gateway, through(gateway, envelope));
    else return members.length > 0 ? 'searching' : 'unknown';
    return 'sent';
  }

  /** Whether this node has looked for `node` behind the other members. */
  has(node: string): boolean {
    return this.#routes.has(node);
  }

  /** Handles an envelope with `via` that `peer` has sent. Returns whether it is for this node, and can be believed. */
  receive(peer: string, envelope: Envelope): boolean {
    const host = this.#host;
    const self = host.self();
    const from = nodeOf(envelope.from);
    const to = nodeOf(envelope.to);
    if (envelope.via === self && from === peer) {
      if (host.isPage(peer) && host.isMember(to))
        host.sendTo(to, host.allows(envelope) ? envelope : { ...envelope, isForbidden: true });
      else if (!host.isPage(peer) && host.isMember(peer) && host.isPage(to)) host.sendTo(to, envelope);
      return false;
    }
    if (envelope.via !== peer || to !== self || from === self || host.reaches(from)) return false;
    if (!host.isServer(peer) && !(this.#routes.has(from) && host.isMember(peer) && !host.isPage(peer))) return false;
    this.#remember(from, { gateway: peer, heardAt: host.clock.now() });
    return true;
  }

  #remember(node: string, route: Route): void {
    this.#routes.delete(node);
    const [oldest] = this.#routes.set(node, route).keys();
    if (this.#routes.size > MAX_ROUTES && oldest !== undefined) this.#routes.delete(oldest);
  }
}

function through(gateway: string, { [ENCODED]: _, ...envelope }: EncodedEnvelope): Envelope {
  return { ...envelope, via: gateway };
}
