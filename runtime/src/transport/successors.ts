import { SynodError } from '@synod/protocol';
import type { Timer } from '../clock.ts';
import type { Hello } from './codec.ts';
import type { Connection } from './connection.ts';
import type { ConnectionEnd } from './endings.ts';
import { isElsewhere, isWrongNode } from './handshake.ts';
import type { TransportSettings } from './settings.ts';

/*
 * A member's name passes to a process at another URL, its successor, if both of these hold:
 *
 * 1. The process has a claim: it dials with a higher incarnation than the member's, or it answers at a URL that the
 *    app has configured for the name. This node tries those URLs whenever the member's own URL fails.
 * 2. The member does not answer at its own URL: the connection is refused, another node answers, or nobody does for
 *    as long as a connection may be silent.
 *
 * A process that ran while the member answered, such as one on a copy of the disk, is a rival. So is one that dialled
 * without a claim. A rival gets no further check, so that it cannot take the name when the member stalls.
 */

interface SuccessorsHost {
  readonly settings: TransportSettings;
  connectionTo(node: string): Connection | undefined;
  dial(node: string, url: string): Connection;
}

interface Member {
  readonly incarnation: number;
  /** The URL of the latest rival. */
  rival?: string | undefined;
  check?: Check | undefined;
}

/** A check of whether a member still answers. */
interface Check {
  /** The URL of the process that claims the name. */
  readonly url: string | undefined;
  /** Continue the handshakes that wait for the result. */
  readonly waiting: Map<Connection, () => void>;
  /** The connection on which the member is asked, and the bytes that it had received by then. */
  asked?: { readonly connection: Connection; readonly bytes: number };
  timer?: Timer;
}

/** Frees the name of a member that has restarted at another URL, before the membership protocol has found it dead. */
export class Successors {
  readonly #host: SuccessorsHost;
  readonly #members = new Map<string, Member>();
  /** The connections to configured URLs, and whether the member's own URL has already failed the check. */
  readonly #detours = new WeakMap<Connection, boolean>();
  /** The attempts to connect to a member's own URL, each with the timer after which it counts as silent. */
  readonly #attempts = new Map<Connection, Timer>();

  constructor(host: SuccessorsHost) {
    this.#host = host;
  }

  incarnationOf(node: string): number {
    return this.#members.get(node)?.incarnation ?? 0;
  }

  /** Call after the directory has learnt of a member, or without `incarnation` after it has freed the name. */
  update(node: string, incarnation?: number): void {
    const before = this.#members.get(node);
    if (before && before.incarnation === incarnation) return;
    if (incarnation === undefined) this.#members.delete(node);
    else this.#members.set(node, { incarnation });
    if (before) this.#end(before);
  }

  /**
   * Calls `proceed` to continue a handshake, after a check if the hello is that of a possible successor.
   * `outgoing` is the dial that it answers.
   */
  admit(connection: Connection, hello: Hello, outgoing: Connection | undefined, proceed: () => void): void {
    const { node, cluster, url } = hello;
    const { settings } = this.#host;
    const member = this.#members.get(node);
    const isGone = outgoing && this.#detours.get(outgoing);
    const isChecked = !outgoing || (isGone !== undefined && outgoing.dialled === node);
    if (!member || !isChecked || cluster !== settings.cluster || !this.#isElsewhere(hello)) return proceed();
    if (!outgoing && (hello.incarnation ?? 0) <= member.incarnation) {
      member.rival = url;
      return proceed();
    }
    const decide = () => {
      if (connection.phase !== 'checking') return;
      if (this.#isElsewhere(hello)) connection.close(secondProcessError(node));
      else proceed();
    };
    if (member.rival === url || (member.check && member.check.url !== url)) return decide();
    const isNew = !member.check;
    member.check ??= { url, waiting: new Map() };
    member.check.waiting.set(connection, decide);
    if (isGone && !this.#host.connectionTo(node)) this.#free(node, member);
    else if (isNew) this.#ask(node, member, member.check, settings.missedBeats);
  }

  /** Call when this node dials a member's own URL to send it messages. */
  dialling(node: string, connection: Connection): void {
    if (!this.#members.has(node)) return;
    const { clock, heartbeatMs, missedBeats } = this.#host.settings;
    const silent = () => {
      this.#attempts.delete(connection);
      if (connection.phase === 'connecting') this.#detour(node, true);
    };
    this.#attempts.set(connection, clock.setTimer(silent, missedBeats * heartbeatMs));
  }

  /** Call when a node has answered a ping. */
  answered(node: string): void {
    const member = this.#members.get(node);
    if (!member?.check) return;
    member.rival = member.check.url;
    this.#end(member);
  }

  closed(connection: Connection, { code, wasOpen }: ConnectionEnd): void {
    const node = connection.dialled ?? connection.peer ?? '';
    const member = this.#members.get(node);
    const attempt = this.#attempts.get(connection);
    attempt?.cancel();
    this.#attempts.delete(connection);
    member?.check?.waiting.delete(connection);
    if (!member || wasOpen || this.#host.connectionTo(node)) return;
    const isGone = code === 'CONNECT_FAILED' || isWrongNode(code);
    if (isGone && member.check?.asked?.connection === connection) this.#free(node, member);
    // A node that is connected already refuses without giving its name, so it may be the member or any other.
    else if (attempt && (isGone || code === 'HANDSHAKE_DUPLICATE')) this.#detour(node, isGone);
  }

  stop(): void {
    for (const { check } of this.#members.values()) check?.timer?.cancel();
    this.#members.clear();
  }

  #isElsewhere(hello: Hello): boolean {
    return isElsewhere(hello, this.#host.settings.directory.takenAt(hello.node));
  }

  #detour(node: string, isGone: boolean): void {
    if (!this.#members.has(node) || this.#host.connectionTo(node)) return;
    for (const url of this.#host.settings.directory.urlsOf(node).slice(1))
      this.#detours.set(this.#host.dial(node, url), isGone);
  }

  /** Asks the member once in each heartbeat. Each has its own timer, so a pause of this node counts as only one. */
  #ask(node: string, member: Member, check: Check, beats: number): void {
    const { clock, heartbeatMs, directory } = this.#host.settings;
    const current = this.#host.connectionTo(node);
    const { asked } = check;
    // An answer may wait behind other data.
    if (current && asked && (current !== asked.connection || current.socket.bytesRead > asked.bytes))
      return this.answered(node);
    const url = directory.takenAt(node);
    if (beats === 0 || url === undefined) return this.#free(node, member);
    check.timer = clock.setTimer(() => this.#ask(node, member, check, beats - 1), heartbeatMs);
    if (asked && asked.connection.phase !== 'closed') return;
    check.asked = { connection: current ?? this.#host.dial(node, url), bytes: current?.socket.bytesRead ?? 0 };
    current?.check();
  }

  #free(node: string, member: Member): void {
    this.#members.delete(node);
    this.#host.settings.directory.vacate(node);
    const error = new SynodError('HEARTBEAT_MISSED', `${node} does not answer, and has restarted at another address.`);
    this.#host.connectionTo(node)?.close(error);
    member.check?.asked?.connection.close(error);
    this.#end(member);
  }

  #end(member: Member): void {
    const { check } = member;
    member.check = undefined;
    check?.timer?.cancel();
    for (const decide of check?.waiting.values() ?? []) decide();
  }
}

const secondProcessError = (node: string) =>
  new SynodError(
    'HANDSHAKE_DUPLICATE',
    `A member named ${node} still answers at another address; stop one of the two.`,
  );
