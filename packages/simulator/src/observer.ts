import type { Address, NodeView } from '@synod/protocol';
import { viewOf } from '@synod/protocol/internal/define';
import type { ObservedStep, ProtocolWarning } from '@synod/protocol/internal/verify';
import type { EventObject } from 'xstate';
import type { SimHost } from './host.ts';
import type { ScheduledEvent } from './queue.ts';

/**
 * An event after which a run may fork. To find rare events, writes are grouped by the last durable field that they
 * change, and messages by type.
 */
export type ForkTrigger = 'write' | 'message' | 'restart';

/** Receives the events of a simulated cluster. */
export interface SimObserver {
  changed(actor: number, view: NodeView, stepped: boolean): void;
  emitted(actor: Address, event: EventObject): void;
  failed(actor: Address, error: unknown): void;
  warned(actor: Address, warning: ProtocolWarning): void;
  fault(scheduled: ScheduledEvent): void;
  /** Called after each event of the queue, once its messages are sent. */
  settled?(): void;
  stepped?: ((step: ObservedStep) => void) | undefined;
  /** Called after a write has become durable, or a message was handled. */
  occurred?: ((occasion: ForkTrigger, kind: string, node: number) => void) | undefined;
}

interface ObservedCluster {
  readonly steps: number;
  view(actor: number): NodeView;
}

/** Converts the steps of actors to the form that oracles receive. */
export const stepObserver =
  (cluster: ObservedCluster, stepped: (step: ObservedStep) => void): SimHost['observe'] =>
  (actor, { outputs }, { before, ...cause }) => {
    const after = cluster.view(actor);
    stepped({
      number: cluster.steps,
      after,
      sent: outputs.filter((output) => output.kind === 'send'),
      ...(before && { before: viewOf({ address: after.actor, role: after.role }, before, true) }),
      ...cause,
    });
  };
