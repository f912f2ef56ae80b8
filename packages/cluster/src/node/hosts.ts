import { hostname, networkInterfaces } from 'node:os';
import { isLoopback, isWildcard } from '@synod/runtime/internal/wire/node';

/** The names by which clients reach a server that listens at `host`, besides `host` itself. */
export function hostNamesOf(host: string): readonly string[] {
  if (isLoopback(host)) return [];
  const addresses = isWildcard(host) ? Object.values(networkInterfaces()).flatMap((each) => each ?? []) : [];
  return [hostname(), ...addresses.map(({ address }) => address)];
}
