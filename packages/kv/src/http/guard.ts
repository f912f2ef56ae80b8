import type { IncomingHttpHeaders } from 'node:http';
import { crossSiteError, hostRefused, httpRequestInvalid } from './problem.ts';

const LOOPBACK = /^(?:localhost|127\.\d{1,3}\.\d{1,3}\.\d{1,3}|\[::1\])$/;

/** A Host header: a name, an IPv4 address or a bracketed IPv6 address, and perhaps a port. */
const HOST = /^([a-z0-9._-]+|\[[0-9a-f:.]+\])(?::(\d{1,5}))?$/i;

const MAX_PORT = 65_535;

const ORIGIN = /^https?:\/\/(([^:/[\]]+|\[[^/\]]+\])(?::\d+)?)$/;

/** The name in a Host header. */
function nameOf(host: string): string | undefined {
  const [, name, port = 0] = HOST.exec(host) ?? [];
  return Number(port) <= MAX_PORT ? name?.toLowerCase() : undefined;
}

/**
 * Refuses requests whose Host is neither a loopback name nor in `allowed`: a page whose own name was made to resolve
 * to this machine (DNS rebinding) would otherwise have the same origin.
 */
export function checkHost({ host = '' }: IncomingHttpHeaders, allowed: ReadonlySet<string>): void {
  const name = nameOf(host);
  if (!name) throw httpRequestInvalid('its Host header is not a host name with an optional port');
  if (!LOOPBACK.test(name) && !allowed.has(name)) throw hostRefused(name);
}

/**
 * Rejects cross-site browser requests, including reads: each costs an entry in the log. Programs other than browsers
 * send neither header.
 */
export function checkOrigin({ 'sec-fetch-site': site, origin, host = '' }: IncomingHttpHeaders): void {
  if (site !== undefined && site !== 'same-origin' && site !== 'none') throw crossSiteError();
  if (origin === undefined) return;
  // Ignore the scheme, because a proxy may terminate TLS. A proxy may also drop the port from Host, so ignore the
  // port if the browser reports `same-origin`.
  const [, page = '', name] = ORIGIN.exec(origin.toLowerCase()) ?? [];
  const own = host.toLowerCase();
  if (page !== own && !(site === 'same-origin' && name === nameOf(own))) throw crossSiteError();
}
