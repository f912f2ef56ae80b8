import { hkdfSync } from 'node:crypto';
import { createSecureContext, type TLSSocket } from 'node:tls';
import { SynodError } from '@synod/protocol';
import { STRICT_TLS } from './certificates.ts';
import type { AuthMethod } from './credentials.ts';

/** The minimum key length. An eavesdropper can guess keys offline, so a password is too weak. */
const MIN_KEY = 32;

/** OpenSSL uses the keys of Node's callback with SHA-256 only. No certificate is trusted. */
const CONTEXT = { ...STRICT_TLS, ciphers: 'TLS_AES_128_GCM_SHA256:TLS_CHACHA20_POLY1305_SHA256', ca: [] };

/**
 * All nodes know one secret: a pre-shared key of TLS 1.3 (RFC 8446, 2.2). Each side proves that it has the key by a MAC
 * over the whole handshake, with the random numbers and Diffie-Hellman shares of both.
 * The proof is therefore of no use on another connection.
 * @throws SynodError `TRUST_INVALID`, without the key.
 */
export function clusterKey(given: string | readonly string[], cluster: string): AuthMethod {
  const keys = [given].flat().map((key) => derive(key, cluster));
  const [first] = keys;
  if (!first) throw keyInvalid();
  const secureContext = createSecureContext(CONTEXT);
  const withUnknownKey = new WeakSet<TLSSocket>();
  return {
    kind: 'clusterKey',
    server: CONTEXT,
    client: () => ({
      secureContext,
      rejectUnauthorized: true,
      pskCallback: () => first,
      checkServerIdentity: (_, shown) => (shown.raw ? distrusted('it shows a certificate instead') : undefined),
    }),
    keyFor(socket, identity) {
      const key = keys.find((each) => each.identity === identity);
      if (!key) withUnknownKey.add(socket);
      return key?.psk ?? null;
    },
    // TLS 1.3 reports a handshake with a pre-shared key as a resumed session.
    verify: (socket) => (socket.isSessionReused() ? { until: Number.POSITIVE_INFINITY } : undefined),
    failureOf: (socket) => (withUnknownKey.has(socket) ? distrusted('it names an unknown key') : undefined),
    distrusted,
  };
}

/** Derives the pre-shared key and its identity, which is sent unencrypted. */
function derive(key: string, cluster: string): { readonly psk: Buffer; readonly identity: string } {
  // Trim the key, because one read from a file may end with a line break.
  if (typeof key !== 'string' || key.trim().length < MIN_KEY) throw keyInvalid();
  const bytes = (purpose: string) => Buffer.from(hkdfSync('sha256', key.trim(), cluster, `synod ${purpose}`, 32));
  return { psk: bytes('key'), identity: bytes('identity').toString('hex') };
}

const keyInvalid = () =>
  new SynodError(
    'TRUST_INVALID',
    `A cluster key has at least ${MIN_KEY} characters that nobody can guess; make one with "openssl rand -base64 32".`,
  );

const distrusted = (reason: string) =>
  new SynodError(
    'HANDSHAKE_KEY',
    `The other side does not share the cluster key (${reason}); give all nodes the same key and the same name of the cluster.`,
  );
