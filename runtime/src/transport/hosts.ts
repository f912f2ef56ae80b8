import { networkInterfaces } from 'node:os';

/** Formats a host for URLs and `Host` headers, with brackets around an IPv6 address. */
export const bracketed = (host: string): string => (host.includes(':') && !host.startsWith('[') ? `[${host}]` : host);

/** Whether `host` stands for all addresses of the machine, in any spelling. */
export function isWildcard(host: string): boolean {
  const url = `http://${bracketed(host)}`;
  return URL.canParse(url) && ['0.0.0.0', '[::]', '[::ffff:0:0]'].includes(new URL(url).hostname);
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
