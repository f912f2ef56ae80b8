import type { Address } from '@synod/protocol';
import type { Marshaller } from '../marshaller.ts';
import type { RpcFrame, TracedMessage } from '../wire.ts';

/** The kind of transport between a client and a server. */
export type TransportKind = 'direct' | 'shared-memory' | 'websocket' | 'actors';

/** Carries messages to the other side. It may lose them: the machines retransmit. */
export interface RpcLink {
  readonly via: TransportKind;
  /** Whether earlier messages are still waiting to be sent. Retransmissions would only lengthen that queue. */
  readonly isCongested: boolean;
  /** Whether a large message of the activity is still on its way. */
  isCarrying?(activity: string): boolean;
  send(message: TracedMessage): void;
  /** Drops the activity's calls that have not left. */
  withdraw?(activity: string): void;
  /** Delivers the messages that the other side sent before it closed. */
  drain?(): void;
  close(): void;
}

/** The client or server at one end of a link. */
export interface LinkEndpoint {
  readonly marshaller: Marshaller;
  /** The procedures of the other side that borrow their argument. */
  readonly borrowing?: ReadonlySet<string>;
  /** Called when bytes arrive, which may be only a part of a message. */
  reading?(): void;
  /** Handles a message. Bytes in shared memory are valid only until this returns. */
  receive(message: TracedMessage, link: RpcLink): void;
}

/** The placeholder address of the other side. The link does the routing. */
export const PEER_ADDRESS: Address = 'peer@link';

export const isCallOf = (activity: string, frame: RpcFrame): boolean =>
  frame.type === 'Call' && frame.activity === activity;

/** Joins two ends in one thread. Returns the link of each. */
export function directLinks(one: LinkEndpoint, other: LinkEndpoint): readonly [RpcLink, RpcLink] {
  let isOpen = true;
  const to = (end: LinkEndpoint, back: 0 | 1): RpcLink => ({
    via: 'direct',
    isCongested: false,
    send(message) {
      if (isOpen) end.receive(message, links[back]);
    },
    close() {
      isOpen = false;
    },
  });
  const links = [to(other, 1), to(one, 0)] as const;
  return links;
}
