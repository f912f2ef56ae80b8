import type { AdmissionPolicy } from './admission.ts';
import type { Hello } from './codec.ts';
import type { TransportSettings } from './settings.ts';

/** Maximum number of remembered visitors. A further one replaces the one that connected longest ago. */
const MAX_VISITORS = 10_000;

/**
 * Tells the names that belong to a token from those that belong to an address,
 * on a node with `tokens` but without `trust`.
 */
export class NameOwners {
  readonly #policy: AdmissionPolicy;
  readonly #directory: TransportSettings['directory'];
  /** The names for which a token was shown, each with the URL that its holder gave. */
  readonly #visitors = new Map<string, string | undefined>();

  constructor(policy: AdmissionPolicy, directory: TransportSettings['directory']) {
    this.#policy = policy;
    this.#directory = directory;
  }

  showedToken({ node, url }: Hello): void {
    this.#visitors.delete(node);
    this.#visitors.set(node, url);
    const [oldest = node] = this.#visitors.keys();
    if (this.#visitors.size > MAX_VISITORS) this.#visitors.delete(oldest);
  }

  /**
   * Whether the node that answers at `url` may use its name. Gossip cannot give away the name of a token, except among
   * nodes that use tokens themselves.
   */
  isProvenByAddress(node: string, url: string): boolean {
    if (!this.#hasToken(node) || this.#policy.showsToken || url === this.#visitors.get(node)) return true;
    return lookUp(() => this.#directory.isConfigured(node, url)) === true;
  }

  /**
   * Returns where to call back a client that claims a name without a token, if anywhere.
   * The URL in its hello never counts.
   */
  callBackUrl(node: string): string | undefined {
    const url = this.#hasToken(node) ? undefined : lookUp(() => this.#directory.urlOf(node));
    if (url === undefined || this.#directory.kept.has(node) || this.#directory.takenAt(node)) return url;
    return choosesHost(node, url) ? undefined : url;
  }

  #hasToken(node: string): boolean {
    return this.#visitors.has(node) || this.#policy.hasToken(node);
  }
}

/** A stranger may have chosen the name, so the function `peers` may not expect it. */
function lookUp<T>(ask: () => T): T | undefined {
  try {
    return ask();
  } catch {
    return undefined;
  }
}

/**
 * Whether a name is the domain or IP address of its own URL.
 * A function that puts names into URLs would let a stranger choose any host.
 */
function choosesHost(node: string, url: string): boolean {
  const host = URL.canParse(`ws://${node}`) ? new URL(`ws://${node}`).hostname : node.toLowerCase();
  return (host.includes('.') || host === 'localhost') && new URL(url).hostname.endsWith(host);
}
