import type { Envelope } from '@synod/protocol';
import type { DropReason } from '@synod/protocol/internal/trace';

/** Callbacks from a transport to its system. The trace records all of them. */
export interface TransportEvents {
  /**
   * An envelope arrived. The transport guarantees that `from` is an address on the connected node,
   * or that the connected node is `via`, and may pass the envelope on.
   */
  receive(envelope: Envelope): void;
  /** An envelope was lost. Without `envelope`: a frame could not be read. */
  drop(reason: DropReason, envelope: Envelope | undefined, detail: string): void;
  /** A connection was opened, closed or refused. `code` is as in `SynodError`. */
  note(text: string, code?: string): void;
}

/**
 * Carries envelopes between nodes, with all their fields: at most once, and in order for each pair of nodes,
 * except that an envelope without the field `session` may overtake those that have it.
 * It reports lost envelopes through `drop`. The system's sessions send those again that must arrive.
 * Network failures never cause exceptions.
 */
export interface Transport {
  /**
   * Starts the transport for `node`.
   * @throws SynodError when it cannot, for example `PORT_IN_USE`.
   */
  start(node: string, events: TransportEvents): Promise<void>;
  /** Sends an envelope to another node. Returns at once. */
  send(envelope: Envelope): void;
  /** The URL at which other nodes reach this one, after the start. Undefined for transports without URLs. */
  readonly url?: string | undefined;
  /**
   * Sets the URL of a member or of this node, and reserves its name: the transport refuses other nodes with the same
   * name.
   * With `incarnation`, which counts the node's starts on its disk, a later incarnation at another URL may take the
   * name once this one is silent.
   * @throws SynodError when the URL cannot be used, for example `URL_INVALID`. Nothing has changed then.
   */
  learn?(node: string, url: string, incarnation?: number): void;
  /**
   * Frees the name of a member that is gone. The transport may remember its URL.
   * `seedUrl` is another URL at which the node may return.
   */
  release?(node: string, seedUrl?: string): void;
  /** Drops what the transport has learnt about a node that is gone. */
  forget?(node: string): void;
  /** The release of Synod that `node` runs, such as `0.9.0`. Undefined while it is not connected. */
  releaseOf?(node: string): string | undefined;
  /** Closes all connections. Idempotent. */
  stop(): Promise<void>;
}
