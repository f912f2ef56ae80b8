import { networkInterfaces } from 'node:os';
import { SynodError } from '@synod/protocol';
import { printable } from './text.ts';

/** Formats a host for URLs and `Host` headers, with brackets around an IPv6 address. */
export const bracketed = (host: string): string => (host.includes(':') && !host.startsWith('[') ? `[${host}]` : host);

/** Whether `host` stands for all addresses of the machine, in any spelling. */
export function isWildcard(host: string): boolean {
  const url = `http://${bracketed(host)}`;
  return URL.canParse(url) && ['0.0.0.0', '[::]', '[::ffff:0:0]'].includes(new URL(url).hostname);
}

/** Whether only this computer reaches `host`. Of all names, only `localhost` counts, because DNS may change. */
export const isLoopback = (host: string): boolean => /^(localhost|(::ffff:)?127(\.\d{1,3}){3}|::1|\[::1])$/i.test(host);

/**
 * Refuses a listener without credentials beyond loopback, unless the app trusts its network.
 * `remedy` says how else to protect it.
 * @throws SynodError `PORT_UNPROTECTED`.
 */
export function checkOpenPort(host: string, trustedNetwork: boolean | undefined, remedy: string): void {
  // Compare with true, because the text "false" of an environment variable would be truthy.
  if (isLoopback(host) || trustedNetwork === true) return;
  throw new SynodError(
    'PORT_UNPROTECTED',
    `Anyone who reaches "${printable(String(host))}" could use this port; ${remedy}, or set trustedNetwork: true if you trust everything on that network.`,
  );
}

function readInterfaces(): ReturnType<typeof networkInterfaces> {
  try {
    return networkInterfaces();
  } catch {
    // Some sandboxes forbid the call.
    return {};
  }
}

/**
 * Returns the host for the URL of a server that listens at `host`. A wildcard becomes the machine's first address that
 * is neither loopback nor link-local, with IPv4 first. Without a network, it becomes loopback.
 */
export function advertisedHost(host: string, interfaces = readInterfaces): string {
  if (!isWildcard(host)) return bracketed(host);
  const usable = Object.values(interfaces())
    .flatMap((each) => each ?? [])
    .filter(({ internal, address }) => !internal && !/^(169\.254\.|fe80:)/i.test(address));
  const chosen = usable.find(({ family }) => family === 'IPv4') ?? (host === '::' ? usable[0] : undefined);
  return bracketed(chosen?.address ?? '127.0.0.1');
}
