import { readFileSync, statSync } from 'node:fs';
import { checkServerIdentity, createSecureContext, type PeerCertificate } from 'node:tls';
import {
  type Authenticator,
  AuthorizationError,
  type ConnectionOptions,
  connect,
  credsAuthenticator,
  type NatsConnection,
  nkeyAuthenticator,
  PermissionViolationError,
  TimeoutError,
  UserAuthenticationExpiredError,
} from '@nats-io/transport-node';
import { SynodError } from '@synod/protocol';
import { printable, systemClock } from '@synod/runtime/internal/wire';
import { describeError } from '@synod/statechart/internal';
import { type NatsOptions, natsOptionsError, serverUrlsOf } from './options.ts';
import { watchServer } from './watch-server.ts';

/** Reconnect quickly: a server restarts in about a second, and followers get no heartbeats meanwhile. */
const RECONNECT = { maxReconnectAttempts: -1, reconnectTimeWait: 250, ignoreAuthErrorAbort: true };

const CONNECT_MS = 5_000;

const MAX_FILE_BYTES = 16 * 1024 * 1024;

const MIN_PAYLOAD = 1_024;

/** The bytes of a large payload that fit in one message. The rest of `max_payload` is for the other fields. */
export const maxPartBytes = (connection: NatsConnection | undefined): number =>
  Math.max(connection?.info?.max_payload ?? 0, MIN_PAYLOAD) - 256;

/**
 * Connects to a server. The connection then reconnects automatically until it is closed.
 * @throws SynodError `NATS_OPTIONS`, `NATS_UNREACHABLE`, `NATS_TLS` or `NATS_REFUSED`.
 */
export async function connectToNats(options: NatsOptions, own: ConnectionOptions): Promise<NatsConnection> {
  const urls = serverUrlsOf(options);
  const { token, user, password, creds, nkey } = options;
  const tls = tlsOf(options, urls);
  const settings: ConnectionOptions = {
    servers: urls.map(({ host }) => host),
    ...RECONNECT,
    timeout: CONNECT_MS,
    authenticator: [
      ...(creds === undefined ? [] : [fromFile('creds', creds, credsAuthenticator)]),
      ...(nkey === undefined ? [] : [fromFile('nkey', nkey, (bytes) => nkeyAuthenticator(seedIn(bytes)))]),
    ],
    ...(token !== undefined && { token }),
    ...(user !== undefined && password !== undefined && { user, pass: password }),
    ...(tls && { tls }),
    ...own,
  };
  const connection = await connect(settings).catch((error: unknown) => {
    throw natsError(error, urls.map(({ host }) => host).join(', '));
  });
  watchServer(connection, systemClock);
  if ((connection.info?.max_payload ?? MIN_PAYLOAD) >= MIN_PAYLOAD) return connection;
  await connection.close();
  throw natsOptionsError(`The NATS server's max_payload is too small; raise it to at least ${MIN_PAYLOAD}.`);
}

/** Flushes and closes a connection. Waits at most `waitMs` for the server. */
export async function flushAndClose(connection: NatsConnection, waitMs: number): Promise<void> {
  const timer = setTimeout(() => void connection.close(), waitMs);
  await Promise.race([connection.flush().catch(() => {}), connection.closed()]);
  clearTimeout(timer);
  await connection.close();
}

/**
 * Converts an error of the NATS client to a coded one.
 * The cause is dropped, because it references the options and their secrets.
 */
export function natsError(error: unknown, server: string): SynodError {
  const reason = printable(describeError(error));
  if (error instanceof PermissionViolationError) {
    const action = error.operation === 'publish' ? 'publish' : 'subscribe';
    const text = `The NATS server does not let this user ${action} to ${printable(error.subject)}; add the subject to the user's permissions.`;
    return new SynodError('NATS_PERMISSION', text);
  }
  if (error instanceof AuthorizationError || error instanceof UserAuthenticationExpiredError) {
    const text = `The NATS server at ${server} refused this client (${reason}); check the creds, nkey, token, or user and password.`;
    return new SynodError('NATS_REFUSED', text);
  }
  if (/tls|ssl|cert/i.test(reason)) {
    const text = `TLS with the NATS server at ${server} failed (${reason}); check the server's TLS, and ca, cert and key.`;
    return new SynodError('NATS_TLS', text);
  }
  // A server refuses a client's certificate after the handshake, which the client sees as a timeout.
  const also = error instanceof TimeoutError ? ' If it demands a certificate of its clients, check cert and key.' : '';
  const text = `Cannot reach a NATS server at ${server} (${reason}); start it, or correct the URL.${also}`;
  return new SynodError('NATS_UNREACHABLE', text);
}

function tlsOf({ ca, cert, key }: NatsOptions, urls: readonly URL[]) {
  if (ca === undefined && cert === undefined && !urls.some(({ protocol }) => protocol === 'tls:')) return undefined;
  if (ca !== undefined) read('ca', ca);
  if (cert !== undefined && key !== undefined) checkPair(read('cert', cert), read('key', key));
  const hosts = urls.map(({ hostname }) => hostname.replace(/^\[|\]$/g, ''));
  return {
    ...(ca !== undefined && { caFile: ca }),
    ...(cert !== undefined && key !== undefined && { certFile: cert, keyFile: key }),
    // The client passes no server name when it connects by IP address, and Node then expects "localhost".
    checkServerIdentity(name: string, certificate: PeerCertificate): Error | undefined {
      const faults = (name === 'localhost' ? hosts : [name]).map((host) => checkServerIdentity(host, certificate));
      return faults.includes(undefined) ? undefined : faults[0];
    },
  };
}

function checkPair(cert: Buffer, key: Buffer): void {
  try {
    createSecureContext({ cert, key });
  } catch {
    throw natsOptionsError(`${label('cert')} and ${label('key')} are no certificate with its key; give both in PEM.`);
  }
}

/**
 * Rereads the key file for each connection, so that keys change without a restart. Falls back to the last valid key
 * if the file is unusable.
 */
function fromFile(option: string, path: string, make: (bytes: Uint8Array) => Authenticator): Authenticator {
  const load = (): Authenticator => {
    const authenticator = make(read(option, path));
    try {
      authenticator();
    } catch {
      throw natsOptionsError(`The file of ${label(option)} holds no valid key; give the file that nsc or nk wrote.`);
    }
    return authenticator;
  };
  let latest = load();
  return (nonce) => {
    try {
      latest = load();
    } catch {
      // An authenticator that throws would close the connection permanently.
    }
    return latest(nonce);
  };
}

/** Extracts the nkey seed from a file, which may also have comments. */
const seedIn = (bytes: Uint8Array): Uint8Array =>
  Buffer.from(/\bSU[A-Z2-7]{56}\b/.exec(Buffer.from(bytes).toString())?.[0] ?? 'none');

// The error omits the path, because a user may have passed the key itself by mistake.
function read(option: string, path: string): Buffer {
  try {
    if (statSync(path).size <= MAX_FILE_BYTES) return readFileSync(path);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    throw natsOptionsError(`Cannot read the file of ${label(option)}: ${code}; give the path of a readable file.`);
  }
  throw natsOptionsError(`The file of ${label(option)} is larger than 16 MiB, which is the limit; check the path.`);
}

const label = (option: string): string => `${option} (NATS_${option.toUpperCase()})`;
