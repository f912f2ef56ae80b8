import type { LinkFault } from '@synod/protocol/internal/host';

// Types for the user's actions on nodes, the network and clocks, and for the active faults.

/** The actions on a single node. */
export const NODE_CONTROLS = ['kill', 'restart', 'pause', 'resume'] as const;
export type NodeControl = (typeof NODE_CONTROLS)[number];

/** The kinds of link fault that the user can add. */
export const LINK_CONTROLS = ['drop', 'delay', 'duplicate'] as const;
export type LinkControl = (typeof LINK_CONTROLS)[number];

const NETWORK_CONTROLS = ['partition', 'heal', ...LINK_CONTROLS, 'skew', 'clear'] as const;

const KEY_CONTROLS = ['read', 'write'] as const;

/** An action on a node, the network, a clock or a key. `clear` removes all network and clock faults. */
export type Control = NodeControl | (typeof NETWORK_CONTROLS)[number] | (typeof KEY_CONTROLS)[number];
export const CONTROLS: readonly Control[] = [...NODE_CONTROLS, ...NETWORK_CONTROLS, ...KEY_CONTROLS];

/** The longest key and value that a page sends. Together they fit into a frame, however they are escaped. */
export const MAX_KEY_LENGTH = 200;
export const MAX_VALUE_LENGTH = 2_000;

/** A read or write that the user requests. */
export type KeyRequest =
  | { readonly control: 'read'; readonly key: string }
  | { readonly control: 'write'; readonly key: string; readonly value: string };

/** Identifies a command in a replicated log, by the fields that the protocol's `view.request` names. */
export interface SentCommand {
  /** Without it, the command is recognised by its number and its key. */
  readonly client?: number;
  readonly number: number;
}

/** Groups of nodes that cannot reach each other. */
export type PartitionGroups = readonly (readonly string[])[];

/** How a node's clock differs from a true one. */
export interface NodeClockSkew {
  /** The clock's speed relative to real time, from 0.1 to 10. */
  readonly rate: number;
  /** A one-time jump forward, from 0 to 60,000 milliseconds. */
  readonly jumpMs: number;
}

/** The active faults, from any source. */
export interface FaultState {
  /** Paused nodes, which neither receive nor send. */
  readonly paused: readonly string[];
  /** The partition's groups; empty if there is no partition. */
  readonly groups: PartitionGroups;
  /** The faults on links. */
  readonly links: readonly LinkFault[];
  /** Nodes whose clocks run fast or slow, and how fast. */
  readonly rates: Readonly<Record<string, number>>;
}

export const noFaults: FaultState = { paused: [], groups: [], links: [], rates: {} };

/** An action that the user requests. */
export type ControlRequest =
  | { readonly control: NodeControl; readonly node: string }
  | { readonly control: 'partition'; readonly groups: PartitionGroups }
  | { readonly control: 'disturb'; readonly fault: LinkFault }
  | ({ readonly control: 'skew'; readonly node: string } & NodeClockSkew)
  | { readonly control: 'heal' | 'clear' };

/** The control that a request needs. */
export const controlOf = (asked: ControlRequest): Control =>
  asked.control === 'disturb' ? (asked.fault.kind as LinkControl) : asked.control;
