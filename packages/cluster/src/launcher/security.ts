import { randomBytes } from 'node:crypto';
import { join, resolve } from 'node:path';
import { isLoopback } from '@synod/runtime/internal/wire/node';
import { usageError } from '@synod/terminal/options';
import type { ApiAccess } from '../client/access.ts';
import type { SecretSources } from './messages.ts';

/** The network and authentication options of `synod run kv`. */
export interface SecurityOptions {
  readonly host: string;
  readonly certificates?: string;
  readonly clusterKey?: string;
  readonly users?: string;
  readonly nats?: string;
  readonly trustedNetwork?: boolean;
}

export interface SecuritySettings {
  readonly secrets: SecretSources;
  /** Whether the API may listen beyond loopback without users. */
  readonly trustedNetwork: boolean;
  /** The API credentials of the launcher, and of commands that can read its directory. */
  readonly access: ApiAccess | undefined;
}

const random = (): string => randomBytes(32).toString('base64url');

/** @throws SynodError `USAGE`. */
export function resolveSecurity(options: SecurityOptions): SecuritySettings {
  const { host, certificates, clusterKey, users, nats, trustedNetwork = false } = options;
  if (clusterKey !== undefined && (certificates ?? nats) !== undefined)
    throw usageError(`Give either --cluster-key or --${certificates === undefined ? 'nats' : 'certificates'}.`);
  if (users !== undefined && certificates === undefined && !isLoopback(host))
    throw usageError('Beyond loopback, --users needs --certificates; otherwise tokens would travel in the clear.');
  if (users === undefined && !trustedNetwork && !isLoopback(host))
    throw usageError(
      'Beyond loopback, the API needs --certificates and --users; SECURITY.md shows how to make both. Or give --trusted-network if you trust everything on that network.',
    );
  const token = users && random();
  const secrets: SecretSources = {
    certificates: certificates && resolve(certificates),
    clusterKeyFile: clusterKey && resolve(clusterKey),
    // Without a key, anyone who reaches a node's transport port could bypass the API.
    clusterKey: users !== undefined || !isLoopback(host) ? random() : undefined,
    usersFile: users && resolve(users),
    // The user name is random too, so that no client certificate can match it.
    launcher: token ? { [`launcher-${random()}`]: { tokens: [token], admin: [''] } } : undefined,
  };
  const ca = certificates && join(resolve(certificates), 'ca.pem');
  const access = token || ca ? { ...(token && { token }), ...(ca && { ca, anyHost: true }) } : undefined;
  return { secrets, trustedNetwork, access };
}
