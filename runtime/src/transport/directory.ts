import { isSynodError, SynodError } from '@synod/protocol';
import { isName } from '@synod/protocol/internal/define';
import { printable } from './text.ts';

/** The URLs of other nodes, as an object or a lookup function. */
export type PeerUrls = Readonly<Record<string, string>> | ((node: string) => string | undefined);

/** Maximum number of URLs learnt at run time. It exceeds the size of any cluster. */
const MAX_LEARNT = 65_536;

interface PeerLocation {
  readonly url: string;
  /** Whether the node is a current member, which reserves its name. */
  readonly isTaken: boolean;
  readonly seedUrl?: string | undefined;
  /** Which of a former member's URLs is dialled next. */
  attempt: number;
}

/**
 * The URLs of nodes. A member is dialled at the URL that it has published.
 * A former member is also dialled at its configured URLs.
 */
export class PeerDirectory {
  /** The nodes listed in `peers`, whose connections are kept open. */
  readonly kept: ReadonlySet<string>;
  readonly #given: (node: string) => string | undefined;
  readonly #learnt = new Map<string, PeerLocation>();
  readonly #path: string;

  /** @throws SynodError `NODE_INVALID` or `URL_INVALID`. */
  constructor(peers: PeerUrls, path: string) {
    this.#path = path;
    if (typeof peers === 'function') {
      this.kept = new Set();
      this.#given = (node) => {
        const url = peers(node);
        return url === undefined ? undefined : peerUrl(node, url, path);
      };
      return;
    }
    const urls = new Map(Object.entries(peers).map(([node, url]) => [node, peerUrl(node, url, path)]));
    this.kept = new Set(urls.keys());
    this.#given = (node) => urls.get(node);
  }

  /**
   * The URL of a node, if known.
   * @throws SynodError `NODE_INVALID` or `URL_INVALID` when the lookup function returns an invalid URL.
   */
  urlOf(node: string): string | undefined {
    const place = this.#learnt.get(node);
    if (!place) return this.#given(node);
    return place.attempt === 0 ? place.url : (this.urlsOf(node)[place.attempt] ?? place.url);
  }

  /** Moves on to the next URL of a former member, after a failed dial. Returns false once all were tried. */
  failed(node: string): boolean {
    const place = this.#learnt.get(node);
    if (!place || place.isTaken) return false;
    place.attempt = (place.attempt + 1) % this.urlsOf(node).length;
    return place.attempt > 0;
  }

  /** Whether the node has a URL. An invalid one counts too, and is reported when it is dialled. */
  knows(node: string): boolean {
    try {
      return this.urlOf(node) !== undefined;
    } catch (error) {
      if (isSynodError(error)) return true;
      throw error;
    }
  }

  /** Whether the app gave this URL for the node. Other URLs come from other nodes. */
  isConfigured(node: string, url: string): boolean {
    return url === this.#learnt.get(node)?.seedUrl || url === this.#given(node);
  }

  /** Returns the URL of the current member with this name, if any. */
  takenAt(node: string): string | undefined {
    const place = this.#learnt.get(node);
    return place?.isTaken ? place.url : undefined;
  }

  /** The current members. */
  members(): string[] {
    return [...this.#learnt].filter(([, { isTaken }]) => isTaken).map(([node]) => node);
  }

  /**
   * Stores a member's URL. Returns whether it has changed.
   * @throws SynodError `NODE_INVALID`, `URL_INVALID` or `PEERS_TOO_MANY`.
   */
  learn(node: string, given: string): boolean {
    const url = peerUrl(node, given, this.#path);
    if (this.takenAt(node) === url) return false;
    if (this.#learnt.size >= MAX_LEARNT && !this.#learnt.has(node)) {
      const text = `Cannot store the URL of ${node}, because the limit of ${MAX_LEARNT} URLs is reached; restart this node to forget old ones.`;
      throw new SynodError('PEERS_TOO_MANY', text);
    }
    this.#learnt.set(node, { url, isTaken: true, seedUrl: this.#learnt.get(node)?.seedUrl, attempt: 0 });
    return true;
  }

  /** Frees the name of a former member. */
  release(node: string, seedUrl?: string): void {
    const place = this.#learnt.get(node);
    if (place)
      this.#learnt.set(node, { ...place, isTaken: false, seedUrl: seedUrl && peerUrl(node, seedUrl, this.#path) });
  }

  /** Frees the name of a member that has a successor. */
  vacate(node: string): void {
    this.release(node, this.#learnt.get(node)?.seedUrl);
  }

  forget(node: string): void {
    this.#learnt.delete(node);
  }

  /**
   * The distinct valid URLs of a seed, a member or a former member, starting with the one that was learnt last.
   * None for other nodes.
   */
  urlsOf(node: string): readonly string[] {
    const { url, seedUrl } = this.#learnt.get(node) ?? {};
    if (!url) return [];
    const urls = new Set([url, seedUrl ?? url]);
    try {
      urls.add(this.#given(node) ?? url);
    } catch (error) {
      if (!isSynodError(error)) throw error;
    }
    return [...urls];
  }
}

/** @throws SynodError `NODE_INVALID` or `URL_INVALID`. */
export function peerUrl(node: string, url: string, path: string): string {
  if (!isName(node)) {
    throw new SynodError(
      'NODE_INVALID',
      `Invalid node name "${printable(node)}"; use letters, digits, ".", "-" and "_".`,
    );
  }
  const parsed = URL.canParse(url) ? new URL(url) : undefined;
  if (!parsed || !['ws:', 'wss:'].includes(parsed.protocol) || parsed.hash !== '') {
    const text = `Invalid URL "${printable(url)}" of ${node}; write ws://host:port or wss://host:port.`;
    throw new SynodError('URL_INVALID', text);
  }
  if (parsed.pathname === '/') parsed.pathname = path;
  return parsed.href;
}
