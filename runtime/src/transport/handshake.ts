import { SynodError } from '@synod/protocol';
import type { Hello } from './codec.ts';
import type { Connection } from './connection.ts';

/*
 * Each pair of nodes keeps one connection.
 *
 * Either node may dial, because neither knows whether the other has its URL. The node whose name sorts first dials at
 * once, the other a little later. If both dial, the first decides which connection stays:
 *
 *   dialler            acceptor
 *      | ---- hello ----> |      each side's first frame
 *      | <---- hello ---- |
 *      |     welcome      |      from the node that sorts first, on the connection it chose, whoever dialled
 *
 * 1. The node that sorts first (the decider) welcomes the first connection whose handshake completes, and closes its
 *    own other attempts. The other node uses the connection it is welcomed on and closes its own other attempts. No
 *    envelope travels before the welcome, so a connection that was not chosen loses none.
 * 2. An established connection is never replaced by a new one. If a peer that seems connected dials again, either its
 *    end is dead and this side has not noticed, or another node has taken its name: the newcomer is refused with
 *    HANDSHAKE_DUPLICATE and the old connection is probed, so that a dead one ends within one heartbeat and the
 *    newcomer's next attempt succeeds.
 * 3. A member's name is reserved even while it is not connected. A node that uses this name but listens at another URL
 *    is also refused with HANDSHAKE_DUPLICATE, unless it is the member's successor (successors.ts).
 * 4. A newcomer that is proven to run on a copy of a running node's storage stops, and stays out (copies.ts).
 */

/** Whether `self` is the one of the pair that decides which connection stays: the one that sorts first. */
export const choosesConnection = (self: string, peer: string): boolean => self < peer;

/** The facts against which a hello is checked. */
export interface HandshakeExpectation {
  readonly self: string;
  readonly cluster: string;
  /** The node that was dialled. */
  readonly dialled: string | undefined;
  /** The URL of the current member that has the peer's name, if any. */
  readonly takenAt: string | undefined;
}

/** Why the other side's hello is refused, if it is. */
export function refuseHello(
  hello: Hello,
  { self, cluster, dialled, takenAt }: HandshakeExpectation,
): SynodError | undefined {
  if (hello.cluster !== cluster) {
    return new SynodError(
      'HANDSHAKE_CLUSTER',
      `${hello.node} belongs to the cluster ${hello.cluster}, but this node to ${cluster}; correct the address of the peer or the name of the cluster.`,
    );
  }
  if (hello.node === self) {
    return new SynodError(
      'HANDSHAKE_OWN_NODE',
      `The other side is also named ${self}; give every node a unique name, and do not list a node under another name as its own peer.`,
    );
  }
  if (dialled !== undefined && hello.node !== dialled) {
    return new SynodError(
      'HANDSHAKE_NODE',
      `${hello.node} responded at the address of ${dialled}; correct the addresses of the peers.`,
    );
  }
  return dialled === undefined && isElsewhere(hello, takenAt) ? duplicateHandshakeError(hello.node) : undefined;
}

export const isElsewhere = ({ url }: Hello, takenAt: string | undefined): boolean =>
  takenAt !== undefined && url !== undefined && url !== takenAt;

export const duplicateHandshakeError = (node: string): SynodError =>
  new SynodError(
    'HANDSHAKE_DUPLICATE',
    `A member named ${node} already exists at another address. If two nodes have the same name, rename one. A restarted node can join once its old instance is detected as dead.`,
  );

/**
 * Tells the cluster id to a node that knows only the cluster name. Replies with a hello, then closes the connection.
 */
export function replyWithClusterId(connection: Connection, hello: Hello): void {
  connection.accept(false);
  connection.close(new SynodError('HANDSHAKE_CLUSTER', `${hello.node} does not have the id of the cluster yet.`));
}

/** Whether an error code means that another node than the dialled one has answered. */
export const isWrongNode = (code: string): boolean =>
  ['HANDSHAKE_CLUSTER', 'HANDSHAKE_OWN_NODE', 'HANDSHAKE_NODE'].includes(code);

/** Whether an error code means an invalid or unexpected frame. Such a frame counts as lost. */
export const isFrameFault = (code: string): boolean =>
  code.startsWith('FRAME_') || code === 'HANDSHAKE_EXPECTED' || code === 'HANDSHAKE_REPEATED';

/**
 * Whether a refusal needs an operator, so that a quick retry is useless.
 * Where nodes move, one may get the address of another by itself.
 */
export const isPermanentRefusal = (code: string, mayMove: boolean): boolean =>
  isWrongNode(code) ? !mayMove : ['HANDSHAKE_VERSION', 'FRAME_VERSION', 'URL_INVALID'].includes(code);
