import type { System } from '@synod/runtime';

export type Decision = 'commit' | 'abort';

export type CommitProtocol = 'two-phase' | 'three-phase';

/** The last argument of each function of a resource. */
export interface ResourceCall {
  /**
   * Identifies this resource on this node's storage, or in the shared decisions: at most 64 ASCII letters,
   * digits and hyphens. It survives restarts.
   */
  readonly owner: string;
  /** Fires when the transaction aborts during `prepare`, and when the system stops. */
  readonly signal: AbortSignal;
}

/** A store that takes part in transactions. One node's calls for one transaction never overlap. */
export interface Resource<Operation = unknown> {
  /**
   * Ensures that `commit` can succeed, even after a crash. It agrees by returning `true` or nothing, and refuses by
   * returning `false` or by throwing. Any other result aborts as a mistake. It is called at most once for an id.
   */
  prepare(id: string, operation: Operation, call: ResourceCall): unknown;
  /** Applies the operation. It is repeated until it succeeds, and may be repeated after a crash. */
  commit(id: string, operation: Operation, call: ResourceCall): unknown;
  /** Undoes `prepare`, which may have failed or never begun. It is repeated like `commit`. */
  abort(id: string, operation: Operation, call: ResourceCall): unknown;
  /**
   * Lists the transactions that the resource holds prepared for `call.owner`.
   * It is called at the start, and then periodically.
   */
  prepared?(call: ResourceCall): readonly string[] | Promise<readonly string[]>;
}

/** A store of decisions and keys, from `postgresDecisions`. */
export interface Decisions {
  readonly kind: 'decisions';
}

export interface TransactionsOptions {
  readonly system: System;
  /** This node's resources by name. A node without resources only coordinates. */
  // biome-ignore lint/suspicious/noExplicitAny: each resource has its own type of operation
  readonly resources?: Readonly<Record<string, Resource<any>>> | undefined;
  /** A store that equal instances share, so each can finish the others' transactions. Default: the node's storage. */
  readonly decisions?: Decisions | undefined;
  /**
   * Whether resources prepare one at a time, in the order of their names, or at once, which can deadlock.
   * Default: `ordered`.
   */
  readonly preparation?: 'ordered' | 'parallel' | undefined;
  /** The protocol of the transactions that this node coordinates. Default: `two-phase`. */
  readonly protocol?: CommitProtocol | undefined;
  /**
   * How long a finished transaction and its key stay on disk. Default: 24 hours. The nodes' clocks measure it, so it
   * ends sooner if they all jump ahead.
   */
  readonly keyTtlMs?: number | undefined;
  /** The time that each resource has to prepare the transactions that this node coordinates. Default: 5,000. */
  readonly prepareTimeoutMs?: number | undefined;
}

export interface RunOptions {
  /** A repeated key gets the decision of its first transaction, on any node. Other operations get `KEY_REUSED`. */
  readonly key?: string | undefined;
  /**
   * The longest wait for the decision.
   * Default: four times `prepareTimeoutMs`, and once more for each ordered resource after the second.
   */
  readonly timeoutMs?: number | undefined;
}

export interface TransactionResult {
  readonly id: string;
  readonly decision: Decision;
  /** The cause of an abort, if known: the resource that refused, threw or was silent. */
  readonly reason?: string;
  /** The resources that have not yet confirmed that they applied the decision. They apply it without another call. */
  readonly pending: readonly string[];
}

/** This node's part in a transaction that has not finished. */
export interface TransactionInDoubt {
  readonly id: string;
  readonly protocol: CommitProtocol;
  /** The name of the resource. Unset for the coordinator. */
  readonly resource?: string;
  /** The state of the chart, such as `prepared.blocked`. */
  readonly state: string;
  /** Set if the decision is known, but not yet applied. */
  readonly decision?: Decision;
  /** Whether no decision is possible until a node of `waitingFor` answers. */
  readonly blocked: boolean;
  /** The nodes that it waits for. */
  readonly waitingFor: readonly string[];
  /** When this node joined the transaction, in milliseconds since 1970. */
  readonly since: number;
  /** The last failure of `commit` or `abort`, or of the store of decisions. */
  readonly error?: string;
}

/** A node's host of transactions. It ends with its system. */
export interface Transactions {
  /**
   * Applies all operations or none. Each property is named `resource@node`, or `resource` with the option `decisions`.
   */
  run(operations: Readonly<Record<string, unknown>>, options?: RunOptions): Promise<TransactionResult>;
  /** Lists this node's unfinished parts in transactions, oldest first. */
  inDoubt(): TransactionInDoubt[];
  /**
   * The decision of a transaction, or undefined if it is undecided or unknown. Without a record of its own, a node asks
   * only those that it has heard from since its start.
   */
  status(id: string): Promise<Decision | undefined>;
  /** Imposes a decision on this node's resources in doubt. Use it only if the nodes they await are lost for good. */
  resolve(id: string, decision: Decision): Promise<void>;
}
