import { SynodError } from '@synod/protocol';
import type { AdmissionPolicy } from './admission.ts';
import type { DialFields, Hello } from './codec.ts';
import type { Connection } from './connection.ts';
import { CopyDetector } from './copies.ts';
import { type ConnectionEnd, renewedError, surplusConnectionError, tokenInUseError } from './endings.ts';
import { certificateNameError } from './mutual-tls.ts';
import { NameOwners } from './name-owners.ts';
import { OWNER, type OwnedEvents, type TransportOwner } from './owner.ts';
import type { TransportSettings } from './settings.ts';
import type { SocketProvider } from './socket-provider.ts';
import { SocketTransport } from './socket-transport.ts';
import { StorageStanding } from './standing.ts';
import { Successors } from './successors.ts';
import { TokenLookups } from './token-lookups.ts';

/*
 * A node with `tokens` but without `trust` cannot tell another node from a client that left out its token. It never
 * opens such a connection. If it knows the address of that name, it calls back, and the call-back becomes the
 * connection:
 *
 *   caller                                      node with tokens
 *      | ---- hello, ticket 7f3… ------------------> |    never answered; closed when the call-back is decided
 *      | <--- hello, isCallBack, ticket 7f3… ------- |    a new connection, to the known address
 *
 * To a caller without `tokens`, the call-back is an ordinary connection. A caller with `tokens` needs a proof too, so
 * it sends a random ticket. Only the node at the address that it dialled can return that ticket.
 */

type GuardedSettings = TransportSettings & { readonly admission: AdmissionPolicy };

const rulesMissingError = () =>
  new SynodError(
    'RULES_MISSING',
    "The transport has tokens, so each visitor could reach every actor; give createSystem the option rules, such as { 'visitor-*': ['cart'], 'server*': ['*'] }.",
  );

/** A socket transport that decides who may use a name: by certificate, cluster key, token or call-back. */
export class GuardedTransport extends SocketTransport {
  readonly #policy: AdmissionPolicy;
  readonly #owners: NameOwners;
  readonly #lookups: TokenLookups;
  readonly #callsBack: boolean;
  readonly #successors: Successors;
  /** This node's attempts to connect, with the tickets that their call-backs must return. */
  readonly #tickets = new Map<Connection, string>();
  /** The incoming connections that wait for another connection to answer or to end. */
  readonly #waiting = new Map<Connection, Connection>();
  /** The connections that showed a valid token. */
  readonly #visitors = new WeakSet<Connection>();
  /** The URLs of outgoing connections. */
  readonly #urls = new WeakMap<Connection, string>();
  readonly #copies: CopyDetector;
  #standing: StorageStanding | undefined;
  #owner: TransportOwner | undefined;
  #hasWarned = false;
  #isStopped = false;

  constructor(settings: GuardedSettings, provider: SocketProvider) {
    super(settings, provider);
    this.#policy = settings.admission;
    this.#owners = new NameOwners(settings.admission, settings.directory);
    this.#lookups = new TokenLookups(settings);
    this.#callsBack = this.#policy.nodeOf !== undefined && !this.#policy.hasTrust;
    this.#successors = new Successors({
      settings,
      connectionTo: (node) => this.connectionTo(node),
      dial: (node, url) => this.#ask(node, url),
    });
    this.#copies = new CopyDetector({
      settings,
      dial: (node, url, fields) => this.#dial(node, url, fields),
      warn: ({ code, message }) => this.#owner?.host.warn(code, message),
    });
  }

  override async start(node: string, events: OwnedEvents): Promise<void> {
    if (this.#policy.nodeOf && events[OWNER]?.hasRules === false) throw rulesMissingError();
    this.#owner ??= events[OWNER];
    this.#standing ??= StorageStanding.of(events, node, this.settings.cluster);
    if (this.#standing) await this.#standing.check();
    return super.start(node, events);
  }

  override learn(node: string, url: string, incarnation?: number): void {
    const { directory } = this.settings;
    const [before] = directory.urlsOf(node);
    super.learn(node, url);
    const after = directory.takenAt(node);
    if (before !== undefined && before !== after) this.#moved(node, after);
    if (incarnation) this.#successors.update(node, incarnation);
  }

  override release(node: string, seedUrl?: string): void {
    super.release(node, seedUrl);
    this.#successors.update(node);
  }

  override forget(node: string): void {
    super.forget(node);
    this.#successors.update(node);
  }

  override stop(): Promise<void> {
    this.#isStopped = true;
    this.#successors.stop();
    return super.stop();
  }

  /** Closes the connections of `node`, including one whose token is being looked up. */
  disconnect(node: string): void {
    const error = new SynodError('PEER_DISCONNECTED', `The app has disconnected ${node}.`);
    for (const connection of this.connections) if (connection.peer === node) connection.close(error);
  }

  protected override isVisitor(connection: Connection): boolean {
    return this.#visitors.has(connection);
  }

  override dial(node: string, url: string): Connection {
    const connection = this.#ask(node, url);
    this.#successors.dialling(node, connection);
    return connection;
  }

  override hello(connection: Connection, hello: Hello): void {
    const { origin, proof } = connection.socket;
    const { node, token } = hello;
    const { nodeOf, hasTrust } = this.#policy;
    if (this.#copies.isQuestion(connection)) return connection.close(renewedError());
    const outgoing = connection.dialled === undefined ? this.#answeredBy(hello) : connection;
    if (outgoing) return this.#reached(connection, hello, outgoing);
    if (proof?.name !== undefined && proof.name !== node)
      return connection.close(certificateNameError(proof.name, node));
    // A node needs no token, but if it presents one, the token must match its name.
    if (nodeOf && token !== undefined)
      return this.#lookups.add(connection, () => this.#checkToken(connection, hello, token));
    if (origin !== undefined || (hasTrust && !proof)) return connection.close(noTokenError(node));
    if (this.#copies.intercept(connection, hello, this.#standing)) return;
    // `identifyNode` gets an answer, but no connection.
    if (this.#callsBack && hello.cluster !== this.settings.clusterName) return this.#callBack(connection, hello);
    this.#admit(connection, hello);
  }

  override confirmed(connection: Connection): void {
    super.confirmed(connection);
    this.#successors.answered(connection.peer ?? '');
    if (this.#waiting.size === 0) return;
    this.#refuseWaiting(connection, this.#visitors.has(connection) ? tokenInUseError : surplusConnectionError);
  }

  override closed(connection: Connection, ending: ConnectionEnd): void {
    this.#tickets.delete(connection);
    this.#waiting.delete(connection);
    this.#lookups.closed(connection);
    const wasQuestion = this.#copies.takeAnswer(connection, ending);
    super.closed(connection, ending);
    this.#successors.closed(connection, ending);
    const wasReached = ending.wasOpen || ending.code === 'HANDSHAKE_DUPLICATE';
    this.#refuseWaiting(connection, wasReached ? surplusConnectionError : (node) => callBackError(node, ending.code));
    if (!ending.wasOpen && !wasQuestion && !this.#isStopped) this.#handshakeFailed(connection, ending);
  }

  #handshakeFailed(connection: Connection, { code, byPeer }: ConnectionEnd): void {
    const isOutgoing = connection.dialled !== undefined;
    if (!isOutgoing && !byPeer && code === 'HANDSHAKE_DUPLICATE') this.#copies.suspect(connection);
    // Only a node that this one has chosen to dial can keep it out.
    if (!isOutgoing || !byPeer) return;
    if (code !== 'NODE_COPY_REFUSED' || !this.#standing?.mayBeCopy) return;
    this.#standing.expel();
    // The system stops its transport last, and the name may become free before that.
    void this.stop();
  }

  /** Gives up the attempts at a node's earlier URL, and checks whether a connection to it is still alive. */
  #moved(node: string, url: string | undefined): void {
    for (const each of this.connections)
      if (each.dialled === node && each.phase === 'connecting' && this.#urls.get(each) !== url)
        each.close(renewedError());
    this.connectionTo(node)?.check();
  }

  #admit(connection: Connection, hello: Hello, outgoing?: Connection): void {
    const proceed = () => super.hello(connection, hello);
    if (hello.node === this.self) return proceed();
    this.#successors.admit(connection, hello, outgoing, proceed);
  }

  #ask(node: string, url: string): Connection {
    const incarnation = this.#successors.incarnationOf(this.self);
    const standing = this.#standing;
    // The option `random` is predictable. The value of a ticket does not affect a simulated run.
    const ticket = this.#callsBack && crypto.randomUUID();
    const connection = this.#dial(node, url, {
      ...(ticket && { ticket }),
      ...(incarnation > 0 && { incarnation }),
      ...(standing?.mayBeCopy && { process: { lineage: standing.lineage, id: standing.id } }),
    });
    if (ticket) this.#tickets.set(connection, ticket);
    return connection;
  }

  #dial(node: string, url: string, fields: DialFields): Connection {
    const connection = super.dial(node, url, fields);
    this.#urls.set(connection, url);
    return connection;
  }

  /** Returns the outgoing connection whose ticket a call-back returns. */
  #answeredBy({ node, isCallBack, ticket }: Hello): Connection | undefined {
    if (!isCallBack) return undefined;
    for (const [sent, answer] of this.#tickets)
      if (sent.dialled === node && sent.phase === 'greeting' && ticket === answer) return sent;
    return undefined;
  }

  /** Handles the hello of the node at the address that `outgoing` dialled. */
  #reached(connection: Connection, hello: Hello, outgoing: Connection): void {
    if (!this.#callsBack) return this.#admit(connection, hello, outgoing);
    if (!this.#owners.isProvenByAddress(hello.node, this.#urls.get(outgoing) ?? ''))
      return connection.close(noTokenError(hello.node));
    if (!this.#hasWarned) {
      this.#hasWarned = true;
      const text = `Only its address identifies ${hello.node}, because this node has the option tokens without trust; give all nodes the option trust.`;
      this.note(text, 'TRUST_MISSING');
    }
    this.#admit(connection, hello, outgoing);
  }

  async #checkToken(connection: Connection, hello: Hello, token: string): Promise<void> {
    // No newer connection replaces this one during its lookup.
    this.handshaking.delete(connection);
    const name = await this.#nameOf(token);
    if (connection.phase !== 'checking') return;
    if (name !== hello.node) return connection.close(noTokenError(hello.node));
    if (this.#copies.intercept(connection, hello, this.#standing)) return;
    this.#admitVisitor(connection, hello);
    if (['checking', 'waiting'].includes(connection.phase)) this.limitHandshakes(connection);
  }

  #admitVisitor(connection: Connection, hello: Hello): void {
    if (this.#callsBack) this.#owners.showedToken(hello);
    this.#visitors.add(connection);
    const current = this.connectionTo(hello.node);
    if (!current || !this.#visitors.has(current)) return this.#admit(connection, hello);
    // If the first connection answers, this is a second tab. If not, the visitor has lost that connection.
    this.#waiting.set(connection, current);
    current.check();
  }

  async #nameOf(token: string): Promise<string | undefined> {
    try {
      return await this.#policy.nodeOf?.(token);
    } catch {
      // Do not quote the error, because it may contain the token.
      this.note('The function tokens failed, so a connection was refused; handle its errors there.', 'TOKENS_FAILED');
      return undefined;
    }
  }

  #callBack(claim: Connection, { node, cluster, ticket, isCallBack }: Hello): void {
    const isPeer = cluster === this.settings.cluster && node !== this.self;
    const url = isPeer ? this.#owners.callBackUrl(node) : undefined;
    if (url === undefined) return claim.close(noTokenError(node));
    const current = this.connectionTo(node);
    if (current) {
      claim.close(surplusConnectionError(node));
      // The node may have restarted. A probe would let a stranger shorten the timeout of the connection.
      return current.check();
    }
    // A call-back is never called back, or two nodes would call each other forever.
    if (isCallBack) return claim.close(noTokenError(node));
    const callBack = this.#dial(node, url, { isCallBack: true, ...(ticket && { ticket }) });
    this.#successors.dialling(node, callBack);
    this.#waiting.set(claim, callBack);
    this.limitHandshakes(callBack);
  }

  #refuseWaiting(awaited: Connection, errorFor: (node: string) => SynodError): void {
    for (const [connection, other] of this.#waiting)
      if (other === awaited) connection.close(errorFor(connection.peer ?? ''));
  }
}

const noTokenError = (node: string) =>
  new SynodError(
    'HANDSHAKE_TOKEN',
    `No valid token for the name ${node}; give the client the token that the option tokens has for that name. For a node of yours, give all nodes the option trust, or list it in peers.`,
  );

const callBackError = (node: string, code: string) =>
  new SynodError(
    'HANDSHAKE_TOKEN',
    `The client has no token, and the call-back to the address of ${node} failed (${code}); correct that address, or give all nodes the option trust.`,
  );
