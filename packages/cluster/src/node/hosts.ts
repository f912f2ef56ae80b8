import { hostname, networkInterfaces } from 'node:os';
import { isWildcard } from '@synod/runtime/internal/wire/node';

export const isLoopback = (host: string): boolean => /^(localhost|127(\.\d+){3}|::1)$/.test(host);

/** The names by which clients reach a server that listens at `host`, besides `host` itself. */
export function hostNamesOf(host: string): readonly string[] {
  if (isLoopback(host)) return [];
  const addresses = isWildcard(host) ? Object.values(networkInterfaces()).flatMap((each) => each ?? []) : [];
  return [hostname(), ...addresses.map(({ address }) => address)];
}
