import { isSynodError, SynodError } from '@synod/protocol';
import type { DialFields, Hello, ProcessId } from './codec.ts';
import type { Connection } from './connection.ts';
import { type ConnectionEnd, renewedError } from './endings.ts';
import type { TransportSettings } from './settings.ts';
import type { StorageStanding } from './standing.ts';

/*
 * HANDSHAKE_DUPLICATE does not prove a second process: both sides may have dialled at once, or the connection of a dead
 * predecessor may still be open. So the node that refuses asks the process at the known address of that name:
 *
 *   copy of n3                           n1                               n3
 *      | -- hello, process 7f3… -------> |                                |
 *      | <------- HANDSHAKE_DUPLICATE -- | -- hello, suspect 7f3… ------> |
 *      |                                 | <-------- NODE_COPY_REFUSED -- |    same lineage, other process
 *      | -- hello, process 7f3… -------> |
 *      | <--------- NODE_COPY_REFUSED -- |
 *
 * The proof depends on no timeout, and never turns against the process at the known address. Only a process that has
 * started with data sends its id, with the lineage of its storage (standing.ts). Any other end of the question proves
 * nothing. If the suspect is no copy, the question ends with CONNECTION_RENEWED, which is not reported as a refusal.
 */

/** A copy stops when it is told, so few need to be remembered. */
const MAX_COPIES = 256;

interface CopiesHost {
  readonly settings: TransportSettings;
  dial(node: string, url: string, fields: DialFields): Connection;
  warn(error: SynodError): void;
}

/** Finds out whether a refused process runs beside the node whose name it has. */
export class CopyDetector {
  readonly #host: CopiesHost;
  /** The open question about each node. */
  readonly #questions = new Map<string, { readonly connection: Connection; readonly suspect: ProcessId }>();
  /** The node and the id of each copy, oldest first. */
  readonly #copies = new Set<string>();

  constructor(host: CopiesHost) {
    this.#host = host;
  }

  /** Call when this node has refused a connection with `HANDSHAKE_DUPLICATE`. */
  suspect({ hello }: Connection): void {
    if (!hello?.process || this.#questions.has(hello.node)) return;
    const { node, process: suspect } = hello;
    const url = this.#urlOf(node);
    if (url !== undefined) this.#questions.set(node, { connection: this.#host.dial(node, url, { suspect }), suspect });
  }

  /** Whether the connection is an open question of this node. */
  isQuestion(connection: Connection): boolean {
    return this.#questions.get(connection.dialled ?? '')?.connection === connection;
  }

  /** Answers an incoming question, or refuses a known copy. Returns false for any other connection. */
  intercept(connection: Connection, hello: Hello, own: StorageStanding | undefined): boolean {
    const { node, cluster, suspect } = hello;
    if (cluster !== this.#host.settings.cluster) return false;
    if (suspect) {
      const isCopied = own && suspect.lineage === own.lineage && suspect.id !== own.id;
      connection.close(isCopied ? copiedError(node) : renewedError());
      return true;
    }
    if (!hello.process || !this.#copies.has(keyOf(node, hello.process))) return false;
    const error = copyError(node, connection.socket.address);
    this.#host.warn(error);
    connection.close(error);
    return true;
  }

  /** Takes the answer if the connection was a question of this node. Returns whether it was. */
  takeAnswer(connection: Connection, { code, byPeer }: ConnectionEnd): boolean {
    const { dialled = '' } = connection;
    const question = this.#questions.get(dialled);
    if (question?.connection !== connection) return false;
    if (byPeer && code === 'NODE_COPY_REFUSED') this.#copies.add(keyOf(dialled, question.suspect));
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

const keyOf = (node: string, { lineage, id }: ProcessId): string => `${node} ${lineage} ${id}`;

const copiedError = (peer: string) =>
  new SynodError('NODE_COPY_REFUSED', `${peer} has met a process on a copy of this node's disk; remove that process.`);

const copyError = (node: string, address = 'an unknown address') =>
  new SynodError(
    'NODE_COPY_REFUSED',
    `A second process runs as ${node} at ${address}, probably on a copy of its disk, and was told to stay out; remove it, or found a new cluster from its data.`,
  );
