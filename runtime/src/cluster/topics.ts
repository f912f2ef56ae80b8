import { type Address, actorOf, address, type Message, nodeOf, SynodError } from '@synod/protocol';
import { Observable, Subject, Subscription } from 'rxjs';
import type { AnyMessage } from '../typing.ts';
import { checkRegistryName, notLocalActorError } from './errors.ts';
import { type GossipedFacts, keep } from './facts.ts';

/** A published message. */
export interface Publication<TMessage extends Message = Message> {
  /** The `system` address of the node on which it was published. */
  readonly from: Address;
  readonly message: TMessage;
}

/**
 * Publish/subscribe across all nodes. Messages from one node to one subscriber arrive once and in order, until their
 * session ends. A subscriber misses those that were published before its subscription was known to that node.
 */
export interface Topics {
  /**
   * Publishes a message to all subscribers. It is sent once to each node that has subscribers.
   * Delivery is always asynchronous.
   * @throws SynodError `TOPIC_INVALID`; if another node subscribes, `NOT_SERIALISABLE` or `FRAME_TOO_LARGE`.
   */
  publish<TMessage extends Message = AnyMessage>(topic: string, message: TMessage): void;
  /**
   * Returns the messages published from now on. This node stays subscribed while the observable has a subscriber.
   * @throws SynodError `TOPIC_INVALID`; when subscribed to, `TOPICS_FULL`.
   */
  subscribe<TMessage extends Message = Message>(topic: string): Observable<Publication<TMessage>>;
  /**
   * Delivers published messages to an actor of this node, until the actor ends or the subscription is cancelled.
   * The actor's schemas apply.
   * @throws SynodError `TOPIC_INVALID`, `ACTOR_UNKNOWN`, `TOPICS_FULL`.
   */
  subscribeActor(topic: string, actor: Address): Subscription;
}

/** Limit of topics to which one node subscribes. */
const MAX_TOPICS = 1_000;

const PREFIX = 'topic/';

interface TopicsHost {
  readonly node: string;
  /** This node's `system` address. */
  readonly self: Address;
  readonly facts: GossipedFacts;
  isAlive(actor: string): boolean;
  /** Sends a publication to another node. */
  publish(node: string, topic: string, message: Message): void;
  /** Delivers a publication from this node to an actor of this node. */
  send(to: Address, message: Message): void;
}

interface Subscribers {
  readonly observers$: Subject<Publication>;
  /** Number of subscriptions by actor. */
  readonly actors: Map<string, number>;
  /** Number of subscriptions of both kinds. */
  count: number;
}

/** Topics on top of gossiped facts: a node publishes the topics for which it has subscribers. */
export class FactTopics implements Topics {
  readonly #host: TopicsHost;
  readonly #subscribers = new Map<string, Subscribers>();
  /** The topics to which each actor subscribes. */
  readonly #topicsOf = new Map<string, Map<string, Subscribers>>();

  constructor(host: TopicsHost) {
    this.#host = host;
  }

  publish(topic: string, message: Message): void {
    check(topic);
    const { node, self, facts, publish, send } = this.#host;
    for (const [other] of facts.valuesOf(PREFIX + topic)) if (other !== node) publish(other, topic, message);
    if (!this.#subscribers.has(topic)) return;
    queueMicrotask(() => {
      for (const actor of this.receive(topic, { from: self, message })) send(address(actor, node), message);
    });
  }

  subscribe<TMessage extends Message>(topic: string): Observable<Publication<TMessage>> {
    check(topic);
    return new Observable<Publication>((subscriber) => {
      const subscribers = this.#enter(topic);
      const inner = subscribers.observers$.subscribe(subscriber);
      return () => {
        inner.unsubscribe();
        this.#exit(topic, subscribers);
      };
    }) as Observable<Publication<TMessage>>;
  }

  subscribeActor(topic: string, actor: Address): Subscription {
    check(topic);
    const { node, isAlive } = this.#host;
    const name = actorOf(actor);
    if (nodeOf(actor) !== node || !isAlive(name)) throw notLocalActorError(actor, node, 'subscribes');
    const subscribers = this.#enter(topic);
    const { actors } = subscribers;
    actors.set(name, (actors.get(name) ?? 0) + 1);
    const topics = this.#topicsOf.get(name) ?? new Map<string, Subscribers>();
    this.#topicsOf.set(name, topics.set(topic, subscribers));
    return new Subscription(() => {
      const times = actors.get(name);
      if (times === undefined) return;
      if (times > 1) actors.set(name, times - 1);
      else this.#forget(name, topic, subscribers);
      this.#exit(topic, subscribers);
    });
  }

  /**
   * Passes a publication that reached this node to its observers.
   * Returns the actors to which the caller must deliver it.
   */
  receive(topic: string, publication: Publication): readonly string[] {
    const subscribers = this.#subscribers.get(topic);
    if (!subscribers) return [];
    subscribers.observers$.next(publication);
    return [...subscribers.actors.keys()];
  }

  has(topic: string): boolean {
    return this.#subscribers.has(topic);
  }

  /** Must be called when an actor of this node has ended. */
  ended(actor: string): void {
    for (const [topic, subscribers] of [...(this.#topicsOf.get(actor) ?? [])]) {
      const times = subscribers.actors.get(actor) ?? 0;
      this.#forget(actor, topic, subscribers);
      for (let i = 0; i < times; i++) this.#exit(topic, subscribers);
    }
  }

  close(): void {
    for (const { observers$ } of [...this.#subscribers.values()]) observers$.complete();
  }

  #forget(actor: string, topic: string, { actors }: Subscribers): void {
    actors.delete(actor);
    const topics = this.#topicsOf.get(actor) ?? new Map();
    topics.delete(topic);
    keep(this.#topicsOf, actor, topics);
  }

  #enter(topic: string): Subscribers {
    const known = this.#subscribers.get(topic);
    if (known) {
      known.count++;
      return known;
    }
    if (this.#subscribers.size >= MAX_TOPICS) throw full(this.#host.node);
    const subscribers = { observers$: new Subject<Publication>(), actors: new Map<string, number>(), count: 1 };
    this.#subscribers.set(topic, subscribers);
    this.#host.facts.put(PREFIX + topic, '');
    return subscribers;
  }

  #exit(topic: string, subscribers: Subscribers): void {
    if (--subscribers.count > 0 || this.#subscribers.get(topic) !== subscribers) return;
    this.#subscribers.delete(topic);
    this.#host.facts.put(PREFIX + topic, null);
  }
}

const check = (topic: string): void => checkRegistryName(topic, 'topic', 'TOPIC_INVALID');

const full = (node: string) =>
  new SynodError(
    'TOPICS_FULL',
    `${node} already subscribes to ${MAX_TOPICS} topics, which is the limit; use fewer topics.`,
  );
