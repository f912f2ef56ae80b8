import { type Address, address, type Envelope, type Message, nodeOf } from '@synod/protocol';
import { validateMessage } from '@synod/protocol/internal/host';
import { receiver, sender, type ToReceiver, type ToSender } from '@synod/protocol/internal/session';
import type { DropReason } from '@synod/protocol/internal/trace';
import * as v from 'valibot';
import type { Clock } from '../clock.ts';
import { randomSeed } from '../random.ts';
import { WITHDRAWN } from '../transport/delivery.ts';
import type { TransportFacts } from '../transport/owner.ts';
import type { Transport } from '../transport/transport.ts';
import { SYSTEM_ACTOR } from '../watches.ts';
import { drain } from './drain.ts';
import { isSessionControl } from './envelopes.ts';
import type { Origin } from './flow.ts';
import { type Deliver, IncomingSession } from './incoming.ts';
import { Interruptions } from './interruptions.ts';
import { type Link, type SenderFacts, senderFacts } from './link.ts';
import { BUFFER_BYTES, endedBecause, OutgoingSession } from './outgoing.ts';

/** The sessions with a node may be forgotten after this long without a message. That loses nothing. */
const FORGET_MS = 600_000;

/** The reports of a transport that mean that there is no such node, or that this one cannot reach it any more. */
const FINAL_LOSS = /^(PEER_UNKNOWN|TOKEN_IN_USE|NODE_TAKEN):/;

export interface SessionsHost extends Pick<Link, 'clock' | 'lose'> {
  readonly node: string;
  readonly incarnationId: string;
  readonly transport: Transport;
  readonly deliver: Deliver;
  /** Logs a warning. */
  warn(code: string, text: string): void;
}

/** Both directions between this node and another one. Each has its own session. */
interface PeerSessions {
  readonly outgoing: OutgoingSession;
  readonly incoming: IncomingSession;
  /** Whether the peer has been used since the last search for unused ones. */
  isUsed: boolean;
  /** The loss that the peer has last reported, which it repeats until it has a new session. */
  toldLoss?: number;
  /** The `run` of the peer that was heard last. */
  run?: number;
  /** The `run` that has last answered this node's session. */
  answeringRun?: number;
}

/** Delivers messages to other nodes once and in order, or reports that it could not. See DESIGN.md. */
export class Sessions {
  readonly interruptions: Interruptions;
  /** The size of the largest message that can be sent, with its envelope. */
  maxBytes = BUFFER_BYTES;
  #isPage: TransportFacts['isPage'] = () => false;
  readonly #host: SessionsHost;
  readonly #self: Address;
  readonly #clock: Clock;
  readonly #run = randomSeed() + 0.5;
  readonly #peers = new Map<string, PeerSessions>();
  /** No message has arrived since this time from a node without an entry. */
  #knownSince: number;
  #sweptAt: number;
  #last: { readonly actor: Address; readonly peer: PeerSessions } | undefined;
  #isStopped = false;

  constructor(host: SessionsHost) {
    this.#host = host;
    this.#self = address(SYSTEM_ACTOR, host.node);
    this.#clock = host.clock;
    this.interruptions = new Interruptions(host.clock);
    this.#knownSince = this.#sweptAt = host.clock.now();
  }

  /** Takes what the transport says about itself. One that says nothing has no pages, and no limit of its own. */
  learn({ maxBytes, isPage }: TransportFacts): void {
    this.maxBytes = Math.min(BUFFER_BYTES, maxBytes);
    this.#isPage = isPage;
  }

  /**
   * Sends a message in the session, and pauses its `origin` if the receiver lacks credit. With `isBarrier`, no later
   * message outside the session overtakes it, if a snapshot records its sender.
   */
  send(envelope: Envelope, origin: Origin, isBarrier: boolean): void {
    if (this.#isStopped) this.#host.lose('stopped', envelope, 'NODE_STOPPED: This node has stopped; start it again.');
    else this.#useAt(envelope.to).outgoing.send(envelope, origin, isBarrier);
  }

  /** Sends a message at most once, outside the session. `isRecorded`: a snapshot may record its sender. */
  bypass(envelope: Envelope, isRecorded = true): void {
    const peer = this.#peers.size === 0 ? undefined : this.#peers.get(nodeOf(envelope.to));
    if (peer) peer.outgoing.bypass(envelope, isRecorded);
    else this.#host.transport.send(envelope);
  }

  /** Takes an envelope from the transport. Returns false if it has bypassed the session, and may be delivered now. */
  receive(envelope: Envelope): boolean {
    const { from, session } = envelope;
    if (session) {
      if (!this.#isStopped) this.#useAt(from).incoming.arrive(envelope, session);
      return true;
    }
    if (this.#peers.size > 0) this.#peers.get(nodeOf(from))?.incoming.flush();
    if (!isSessionControl(envelope)) return false;
    if (!this.#isStopped) this.#control(nodeOf(from), envelope.message);
    return true;
  }

  /** Handles the transport's loss of an envelope of a session. Returns whether the session will send it again. */
  dropped(reason: DropReason, envelope: Envelope, detail: string): boolean {
    const outgoing = this.#peers.get(nodeOf(envelope.to))?.outgoing;
    if (!outgoing || nodeOf(envelope.from) !== this.#host.node) return false;
    if (reason === 'too-large' || reason === 'not-serialisable' || detail === WITHDRAWN)
      outgoing.refused(reason, envelope, detail);
    else if (!FINAL_LOSS.test(detail)) return true;
    else if (outgoing.isCurrent(envelope)) outgoing.end(detail);
    return false;
  }

  /** Whether `node` has a session in which it sends to this node. */
  hearsFrom(node: string): boolean {
    return this.#peers.get(node)?.incoming.isOpen === true;
  }

  /** Resolves once the actor at `to` has credit. */
  room(to: Address): Promise<void> | undefined {
    return this.#isStopped ? undefined : this.#useAt(to).outgoing.flow.room(to);
  }

  /**
   * Must be called when the cluster announces the end of a node's actors. `hasEnded` says which of its incarnations it
   * means, because this node may already have met the next one.
   */
  nodeEnded(node: string, reason: string, hasEnded: (life: string) => boolean): void {
    const peer = this.#peers.get(node);
    if (!peer) return;
    const { outgoing, incoming } = peer;
    if (incoming.sender && !hasEnded(incoming.sender.life)) return;
    incoming.sender = undefined;
    if (outgoing.receiver && !hasEnded(outgoing.receiver.life)) return;
    // A node that has left still runs. Its shutdown delivers its messages, and then ends its sessions.
    if (reason === 'node-left' && outgoing.isOpen) return;
    const what = { 'node-left': 'has left', 'node-restarted': 'has restarted' }[reason] ?? 'was declared dead';
    outgoing.end(endedBecause(`${node} ${what}`));
    if (reason !== 'node-left') incoming.end({ isSenderDead: true });
  }

  /** Waits for a while until the messages so far are confirmed, and then ends all sessions. */
  async finish(later: (turn: () => void) => void): Promise<void> {
    const { node, transport } = this.#host;
    const isConnected = (other: string) => transport.releaseOf?.(other) !== undefined;
    const peers = [...this.#peers];
    await Promise.all(peers.map(([other, { outgoing }]) => drain(outgoing, isConnected(other), this.#clock, later)));
    for (const [other, { outgoing, incoming }] of this.#peers) {
      incoming.end();
      outgoing.end(endedBecause(`${node} has shut down before ${other} answered`));
    }
  }

  /** Stops at once, as a crash does. */
  stop(): void {
    this.#isStopped = true;
    for (const { outgoing, incoming } of this.#peers.values()) {
      outgoing.stop();
      incoming.stop();
    }
    this.#peers.clear();
    this.interruptions.close();
  }

  #control(node: string, given: Message): void {
    const facts = v.safeParse(senderFacts, given);
    const isForSender = Object.hasOwn(sender.messages, given.type);
    const { message } = validateMessage(isForSender ? sender : receiver, given);
    // A `Data` stands for envelopes, and is never sent itself.
    if (!facts.success || !message || message.type === 'session.Data') return;
    const peer = this.#use(node);
    this.#learn(node, peer, facts.output);
    if (isForSender) peer.outgoing.receive({ ...(message as ToSender), ...facts.output });
    else peer.incoming.receive({ ...(message as ToReceiver), ...facts.output });
  }

  /** Finds out whether messages from `node` to this one may have been lost. */
  #learn(node: string, peer: PeerSessions, { run, ageMs, loss, lossFor = this.#run }: SenderFacts): void {
    peer.run = run;
    // Only an answer says when its sender has started. A watch that began since then concerns the successor.
    if (ageMs !== undefined) {
      if (run !== (peer.answeringRun ?? run))
        this.interruptions.announce(node, 'node-restarted', this.#clock.now() - ageMs);
      peer.answeringRun = run;
    }
    if (loss === undefined || loss === peer.toldLoss || lossFor !== this.#run) return;
    peer.toldLoss = loss;
    const text = `A session of ${node} has ended, and some of its messages to this node may not have arrived; see the log of ${node}.`;
    this.#host.warn('SESSION_ENDED', text);
    this.interruptions.announce(node, 'session-ended');
  }

  /** Most messages concern the same actor as the one before, and comparing costs less than splitting and hashing. */
  #useAt(actor: Address): PeerSessions {
    if (this.#last?.actor !== actor) this.#last = { actor, peer: this.#use(nodeOf(actor)) };
    return this.#last.peer;
  }

  #use(node: string): PeerSessions {
    const peer = this.#peers.get(node) ?? this.#add(node);
    peer.isUsed = true;
    return peer;
  }

  #add(node: string): PeerSessions {
    this.#sweep();
    const { clock, transport, lose, deliver, incarnationId: life } = this.#host;
    const from = this.#self;
    const to = address(SYSTEM_ACTOR, node);
    const id = `${this.#host.node}:0`;
    const link: Link = {
      node,
      peer: to,
      clock,
      lose,
      wrap: (message, facts) => ({
        id,
        from,
        to,
        message: Object.assign({ life, run: this.#run }, message, facts),
        clock: {},
      }),
      transmit: (envelope) => transport.send(envelope),
      interrupted: (reason) => this.interruptions.announce(node, reason),
      isPage: () => this.#isPage(node),
      maxBytes: () => this.maxBytes,
      lastRun: () => peer.run,
    };
    const outgoing = new OutgoingSession(link);
    const take: Deliver = (envelope, backlogs, follows) => {
      if (!follows) outgoing.extend();
      deliver(envelope, backlogs, follows);
    };
    const peer: PeerSessions = {
      outgoing,
      incoming: new IncomingSession(link, take, this.#knownSince),
      isUsed: true,
    };
    this.#peers.set(node, peer);
    return peer;
  }

  /** Forgets the nodes that have not been used since the last sweep, such as pages that are gone. */
  #sweep(): void {
    const now = this.#clock.now();
    if (now - this.#sweptAt < FORGET_MS) return;
    for (const [node, peer] of this.#peers) {
      if (!peer.isUsed && peer.outgoing.unconfirmed.length === 0) {
        peer.outgoing.stop();
        peer.incoming.stop();
        this.#peers.delete(node);
        // An Ack that was lost is asked for again, so each message before the last sweep is confirmed or given up.
        this.#knownSince = this.#sweptAt;
      }
      peer.isUsed = false;
    }
    this.#sweptAt = now;
    this.#last = undefined;
  }
}
