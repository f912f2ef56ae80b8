import { type Address, nodeOf } from '@synod/protocol';
import { canonical } from '@synod/protocol/internal/values';
import { checkOptions } from '@synod/statechart/internal';
import type { EventObject } from 'xstate';
import type { Fields } from '../values/filled.ts';
import { maskIgnoredValues } from '../values/instance.ts';
import type { ClusterCase, ClusterExpectation, ClusterStep, ExpectedMessage } from './case.ts';
import { type ClusterUnderTest, findArmedTimer, propertiesThatHold, protocolOfMember } from './cluster.ts';
import { changedContextFields } from './dry-run-actor.ts';
import { ClusterStepFailed, impossibleStepError } from './failure.ts';
import { RunningTestNode } from './live-node.ts';
import { ScriptingProxy } from './proxy.ts';

export interface PlayClusterOptions {
  /** The timeout for one message or step, in real milliseconds. Default 4,000. */
  readonly deadlineMs?: number;
}

/** Statistics of a cluster test that passed. */
export interface PlayedCluster {
  readonly steps: number;
  /** The number of messages that the proxy received. */
  readonly messages: number;
}

/**
 * Runs a cluster test. Each member has its own actor system and connects over loopback WebSockets to a proxy, which
 * holds each message until the test delivers it.
 * @throws SynodError `CLUSTER_STEP_FAILED` (a `ClusterStepFailed`) at the first mismatch, `CLUSTER_STEP_IMPOSSIBLE`,
 * `CLUSTER_MEMBER_FAILED`, or `CLUSTER_TEST_TIMEOUT`.
 */
export async function playCluster(
  cluster: ClusterUnderTest,
  test: Pick<ClusterCase, 'start' | 'steps'>,
  options: PlayClusterOptions = {},
): Promise<PlayedCluster> {
  checkOptions('playCluster', options, 'deadlineMs');
  const playing = new ClusterPlayer(cluster, options.deadlineMs ?? 4_000);
  try {
    await playing.begin(test);
    for (const [index, step] of test.steps.entries()) await playing.step(index + 1, step);
    return { steps: test.steps.length, messages: playing.sent.size };
  } finally {
    await playing.stop();
  }
}

class ClusterPlayer {
  /** The sent messages, by their numbers in the test. */
  readonly sent = new Map<number, RunningTestNode['sends'][number]>();
  readonly #cluster: ClusterUnderTest;
  readonly #proxy: ScriptingProxy;
  readonly #nodes: readonly RunningTestNode[];
  readonly #first = new Map<string, Fields>();
  #clientMessages = 0;

  constructor(cluster: ClusterUnderTest, deadlineMs: number) {
    this.#cluster = cluster;
    this.#proxy = new ScriptingProxy(deadlineMs);
    this.#nodes = cluster.configuration.members.map(
      (member) => new RunningTestNode(member, protocolOfMember(cluster, member), this.#proxy),
    );
  }

  async begin({ start, steps }: Pick<ClusterCase, 'start' | 'steps'>): Promise<void> {
    const names = this.#nodes.map(({ name }) => name);
    const outside = steps.flatMap((step) => ('request' in step && step.from ? [nodeOf(step.from)] : []));
    await this.#proxy.start(names, [...new Set(outside)].filter((name) => !names.includes(name)).sort());
    await Promise.all(this.#nodes.map((node) => node.start()));
    for (const expected of start) {
      const node = this.#node(0, nodeOf(expected.at), true);
      this.#first.set(node.name, node.snapshot.context);
      await this.#judge(0, node.name, node, expected, node.snapshot.context);
    }
  }

  async step(number: number, step: ClusterStep): Promise<void> {
    if ('drop' in step) return this.#proxy.arrival(this.#message(number, step.drop).id);
    if ('crash' in step) return this.#node(number, step.crash, true).crash();
    if ('restart' in step) {
      const node = this.#node(number, step.restart, false);
      await node.start();
      return this.#judge(number, `restart ${node.name}`, node, step, this.#first.get(node.name) as Fields);
    }
    const { node, what, act } = this.#stimulus(number, step);
    if (node.hasEnded) throw impossibleStepError(number, `the machine of ${node.address} has come to its end`);
    const before = node.snapshot;
    await node.step(`Step ${number}, ${what},`, act);
    await this.#judge(number, what, node, { state: before.value, ...step }, before.context);
  }

  async stop(): Promise<void> {
    await Promise.all(this.#nodes.map((node) => node.crash()));
    await this.#proxy.stop();
  }

  #stimulus(number: number, step: ClusterStep): { node: RunningTestNode; what: string; act: () => void } {
    if ('deliver' in step) {
      const { id, to, message } = this.#message(number, step.deliver);
      const node = this.#node(number, nodeOf(to), true);
      return { node, what: `deliver ${message.type} to ${to}`, act: () => this.#proxy.release(id) };
    }
    if ('fire' in step) {
      const node = this.#node(number, nodeOf(step.at), true);
      const id = findArmedTimer(step.fire, node.clock.timers.keys());
      if (id === undefined) throw impossibleStepError(number, `${step.at} has no timer ${step.fire}`);
      return { node, what: `timer ${step.fire} of ${step.at}`, act: () => node.clock.fire(id) };
    }
    if (!('request' in step)) throw impossibleStepError(number, 'it says nothing that can be done');
    const { request, at, from } = step;
    const node = this.#node(number, nodeOf(at), true);
    const act = () => (from ? this.#sendFromClient(request, from, at) : node.actor.send(request));
    return { node, what: `${request.type} to ${at}`, act };
  }

  /** Delivers the request of a remote client over the network. */
  #sendFromClient(message: EventObject, from: Address, to: Address): void {
    const id = `${nodeOf(from)}:${++this.#clientMessages}`;
    this.#proxy.send({ id, from, to, message, clock: { [nodeOf(from)]: this.#clientMessages } });
  }

  #message(step: number, number: number) {
    const found = this.sent.get(number);
    if (!found) throw impossibleStepError(step, `no message has the number ${number}`);
    return found;
  }

  #node(step: number, name: string, up: boolean): RunningTestNode {
    const node = this.#nodes.find((each) => each.name === name);
    if (!node) throw impossibleStepError(step, `there is no node ${name}`);
    if (node.up !== up) throw impossibleStepError(step, `node ${name} is ${up ? 'down' : 'up'}`);
    return node;
  }

  /** Compares a node with the expectation. `before` is the context that its changes refer to. */
  async #judge(step: number, what: string, node: RunningTestNode, expected: ClusterExpectation, before: Fields) {
    const sends = node.sends.splice(0);
    const emits = node.emits.splice(0);
    const changed = changedContextFields(before, node.snapshot.context, this.#cluster.configuration.ignored);
    const same = (field: string, wanted: unknown, actual: unknown) => {
      const looked = maskIgnoredValues(wanted, actual);
      if (canonical(wanted) !== canonical(looked))
        throw new ClusterStepFailed(step, what, `${field} of ${node.address}`, wanted, looked);
    };
    same('the state', expected.state, node.snapshot.value);
    const context = expected.context ?? {};
    same('what changed in the context', Object.keys(context).sort(), Object.keys(changed).sort());
    for (const [field, value] of Object.entries(context)) same(`context.${field}`, value, changed[field]);
    const wanted = expected.sends ?? [];
    const withoutId = ({ to, message }: Pick<ExpectedMessage, 'to' | 'message'>) => ({ to, message });
    same('what is sent', wanted.map(withoutId), sends.map(withoutId));
    same('what is emitted', expected.emits ?? [], emits);
    for (const [place, sent] of sends.entries()) {
      const number = wanted[place]?.id;
      if (number === undefined) continue;
      this.sent.set(number, sent);
      await this.#proxy.arrival(sent.id);
    }
    const names = expected.holds ?? [];
    const views = this.#nodes.map(({ view }) => view);
    const holding = propertiesThatHold(this.#cluster, views, ({ name }) => names.includes(name));
    const actual = names.filter((name) => holding.includes(name));
    if (actual.length < names.length) throw new ClusterStepFailed(step, what, 'what the world comes to', names, actual);
  }
}
