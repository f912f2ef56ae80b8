import { isSynodError, SynodError } from '@synod/protocol';
import type { Hello } from './codec.ts';
import type { Connection } from './connection.ts';
import { type ConnectionEnd, renewedError } from './endings.ts';
import type { TransportSettings } from './settings.ts';
import type { StorageStanding } from './standing.ts';

/*
 * HANDSHAKE_DUPLICATE does not prove a second process: both sides may have dialled at once, or the connection of a dead
 * predecessor may still be open. So the node that refuses asks the process at the known address of that name:
 *
 *   copy of n3                           n1                               n3
 *      | -- ticket "ask … as 7f3…" ----> |                                |
 *      | <------- HANDSHAKE_DUPLICATE -- | -- ticket "other than 7f3…" -> |
 *      |                                 | <-------- NODE_COPY_REFUSED -- |    same lineage, other process
 *      | -- ticket "ask … as 7f3…" ----> |
 *      | <--------- NODE_COPY_REFUSED -- |
 *
 * The proof depends on no timeout, and never turns against the process at the known address. Only a process that has
 * started with data sends an id, which begins with the lineage of its storage (standing.ts). Any other end of the
 * question proves nothing. A node of 0.5.0 sends no id, and takes the question for an ordinary dial. That ends with
 * CONNECTION_RENEWED, which no release reports as a refusal.
 */
const QUESTION = 'other than ';

/** A copy stops when it is told, so few need to be remembered. */
const MAX_COPIES = 256;

interface CopiesHost {
  readonly settings: TransportSettings;
  dial(node: string, url: string, ticket: string): Connection;
  warn(error: SynodError): void;
}

/** Finds out whether a refused process runs beside the node whose name it has. */
export class CopyDetector {
  readonly #host: CopiesHost;
  /** The open question about each node. */
  readonly #questions = new Map<string, { readonly connection: Connection; readonly id: string }>();
  /** The node and the id of each copy, oldest first. */
  readonly #copies = new Set<string>();

  constructor(host: CopiesHost) {
    this.#host = host;
  }

  /** Call when this node has refused a connection with `HANDSHAKE_DUPLICATE`. */
  suspect({ peer, socket }: Connection): void {
    const id = processIdIn(socket.ticket);
    if (peer === undefined || id === undefined || this.#questions.has(peer)) return;
    const url = this.#urlOf(peer);
    if (url !== undefined) this.#questions.set(peer, { connection: this.#host.dial(peer, url, QUESTION + id), id });
  }

  /** Whether the connection is an open question of this node. */
  isQuestion(connection: Connection): boolean {
    return this.#questions.get(connection.dialled ?? '')?.connection === connection;
  }

  /** Answers an incoming question, or refuses a known copy. Returns false for any other connection. */
  intercept(connection: Connection, { node, cluster }: Hello, own: StorageStanding | undefined): boolean {
    const { ticket, address } = connection.socket;
    if (cluster !== this.#host.settings.cluster) return false;
    if (ticket?.startsWith(QUESTION)) {
      const isCopied = own && ticket.startsWith(QUESTION + own.lineage) && ticket !== QUESTION + processIdOf(own);
      connection.close(isCopied ? copiedError(node) : renewedError());
      return true;
    }
    if (!this.#copies.has(`${node} ${processIdIn(ticket)}`)) return false;
    const error = copyError(node, address);
    this.#host.warn(error);
    connection.close(error);
    return true;
  }

  /** Takes the answer if the connection was a question of this node. Returns whether it was. */
  takeAnswer(connection: Connection, { code, byPeer }: ConnectionEnd): boolean {
    if (!this.isQuestion(connection)) return false;
    const { dialled = '' } = connection;
    if (byPeer && code === 'NODE_COPY_REFUSED') this.#copies.add(`${dialled} ${this.#questions.get(dialled)?.id}`);
    if (this.#copies.size > MAX_COPIES) this.#copies.delete(this.#copies.values().next().value as string);
    this.#questions.delete(dialled);
    return true;
  }

  #urlOf(node: string): string | undefined {
    try {
      return this.#host.settings.directory.urlOf(node);
    } catch (error) {
      // An invalid URL is reported when a message needs it.
      if (isSynodError(error)) return undefined;
      throw error;
    }
  }
}

export const processIdOf = ({ lineage, id }: StorageStanding): string => lineage + id;

export const withProcessId = (ticket: string, id: string | undefined): string => (id ? `${ticket} as ${id}` : ticket);

const processIdIn = (ticket = ''): string | undefined => /^ask \S+ as (\w{16}) /.exec(ticket)?.[1];

const copiedError = (peer: string) =>
  new SynodError('NODE_COPY_REFUSED', `${peer} has met a process on a copy of this node's disk; remove that process.`);

const copyError = (node: string, address = 'an unknown address') =>
  new SynodError(
    'NODE_COPY_REFUSED',
    `A second process runs as ${node} at ${address}, probably on a copy of its disk, and was told to stay out; remove it, or found a new cluster from its data.`,
  );
