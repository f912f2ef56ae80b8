import type { Address, Message } from '@synod/protocol';
import type { DurableChange, HostStep } from '@synod/protocol/internal/host';
import type { ObservedStep, ProtocolWarning } from '@synod/protocol/internal/verify';
import type { TakenTransitions } from '@synod/statechart/internal';
import type { Recorder } from '@synod/trace';
import type { AnyMachineSnapshot, EventObject } from 'xstate';
import type { NodeClock } from './clock.ts';
import type { SimDisk } from './disk.ts';
import type { EventQueue } from './queue.ts';
import type { Micros } from './time.ts';

/** The simulator's interface for its actors and nodes, which are identified by index. */
export interface SimHost {
  readonly seed: number;
  readonly now: Micros;
  readonly queue: EventQueue;
  /** Undefined unless a trace is recorded. */
  readonly recorder: Recorder | undefined;
  /** Whether the trace includes the results of guards. */
  readonly guards: boolean;
  /** Reports a step, start or crash, so that properties are evaluated again. `before` is given only for a step. */
  changed(actor: number, before: AnyMachineSnapshot | undefined): void;
  /** Passes a step or a start to the oracles; undefined if there are none. */
  readonly observe: ((actor: number, step: HostStep, cause: SimStepCause) => void) | undefined;
  /** Reports that a write has become durable. */
  synced(node: number, changes: readonly DurableChange[]): void;
  send(actor: number, to: Address, message: Message): void;
  emitted(actor: number, event: EventObject): void;
  /** Reports a warning about a step or a message of an actor. */
  warned(actor: number, warning: ProtocolWarning): void;
  /** Reports that a machine threw. */
  failed(actor: number, error: unknown): void;
}

/** The cause of a step or a start. */
export type SimStepCause = Pick<ObservedStep, 'event' | 'sentAfter' | 'recovered'> & {
  readonly before?: AnyMachineSnapshot;
};

/** The parts of a node that its actors use. */
export interface NodeResources {
  readonly index: number;
  readonly clock: NodeClock;
  readonly disk: SimDisk;
  /** Whether a fault holds back the node's messages to other nodes. */
  readonly blocked: boolean;
  /** Writes to the disk. Returns the record's number, or 0 if the disk is full and the node has halted. */
  write(actor: number, changes: readonly DurableChange[]): number;
}

/** A callback for the transitions that a role's actors take; undefined if coverage is off. */
export type CoverageCallback = TakenTransitions | undefined;

/** A message that has not left its node yet. `sender` is the index of an actor. */
export interface UnsentMessage {
  readonly sender: number;
  readonly to: Address;
  readonly message: Message;
}
