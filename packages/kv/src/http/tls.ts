import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server, type ServerOptions } from 'node:https';
import type { Socket } from 'node:net';
import type { SecureContextOptions, TLSSocket } from 'node:tls';
import { SynodError } from '@synod/protocol';
import {
  type CertificateCheck,
  type Certificates,
  certifiedBy,
  endsOf,
  readCertificates,
} from '@synod/runtime/internal/wire/node';
import { MAX_TIMER_DELAY_MS } from '../client/failover.ts';

export type KvCertificates = Certificates;

/** The grace period for a request whose certificate must be checked again, in milliseconds. */
const GRACE_MS = 1_000;

/** A connection on which a client has shown a certificate. */
interface CertifiedConnection {
  certified: CertificateCheck;
  /** The response to its last request. */
  response?: ServerResponse;
}

/** Provides HTTPS for the API, and verifies client certificates. */
export class ApiTls {
  readonly #asksClients: boolean;
  readonly #shown = new Map<Socket, CertifiedConnection>();
  /**
   * The endpoints of the connections opened since the last rotation. Earlier connections were verified against the
   * old authorities.
   */
  readonly #recent = new Set<string>();
  #context: SecureContextOptions;
  #server: Server | undefined;

  /** @throws SynodError `TLS_INVALID`. */
  constructor(certificates: KvCertificates) {
    this.#context = readCertificates(certificates);
    this.#asksClients = certificates.ca !== undefined;
  }

  createServer(options: ServerOptions): Server {
    // Certificates are rejected after the handshake: an HTTP error can give the reason, and a client may have a token
    // instead.
    const verdictLater = { requestCert: this.#asksClients, rejectUnauthorized: false };
    this.#server = createServer({ ...options, ...this.#context, ...verdictLater })
      .on('connection', (socket) => {
        const ends = endsOf(socket as Socket);
        this.#recent.add(ends);
        socket.once('close', () => this.#recent.delete(ends));
      })
      .prependListener('secureConnection', (socket: TLSSocket) => this.#opened(socket))
      .on('request', ({ socket }: IncomingMessage, response: ServerResponse) => {
        const shown = this.#shown.get(socket);
        if (shown) shown.response = response;
      });
    return this.#server;
  }

  /** Undefined if the client has shown no certificate. */
  certifiedOn(socket: Socket): CertificateCheck | undefined {
    return this.#shown.get(socket)?.certified;
  }

  /** @throws SynodError `TLS_INVALID`. Nothing has changed then. */
  rotate(certificates: KvCertificates): void {
    if (certificates.ca !== undefined && !this.#asksClients)
      throw new SynodError('TLS_INVALID', 'The server was started without an authority for clients; restart it.');
    this.#context = readCertificates(certificates);
    this.#server?.setSecureContext(this.#context);
    this.#recent.clear();
    for (const [socket, shown] of this.#shown) end(socket, shown);
  }

  #opened(socket: TLSSocket): void {
    const certified = certifiedBy(socket);
    if (!certified) return;
    if (!this.#recent.has(endsOf(socket))) return void socket.destroy();
    const shown = { certified };
    this.#shown.set(socket, shown);
    const validMs = 'until' in certified ? certified.until - Date.now() : MAX_TIMER_DELAY_MS;
    const expiry = setTimeout(() => end(socket, shown), Math.min(validMs, MAX_TIMER_DELAY_MS)).unref();
    socket.once('close', () => {
      clearTimeout(expiry);
      this.#shown.delete(socket);
    });
  }
}

/** Ends a connection after its present request. */
function end(socket: Socket, shown: CertifiedConnection): void {
  const { response } = shown;
  shown.certified = { flaw: 'CONNECTION_RENEWED' };
  if (!response || response.writableFinished) return void socket.destroy();
  response.shouldKeepAlive = false;
  setTimeout(() => socket.destroy(), GRACE_MS).unref();
}
