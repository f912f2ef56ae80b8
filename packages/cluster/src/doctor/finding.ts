import type { KvComparison, KvDiagnostics, KvStatus } from '@synod/kv';

/** A node that has answered. */
export interface Answering {
  readonly node: string;
  readonly status: KvStatus;
  /** Null for a node of a release without `/v1/diagnostics`. */
  readonly diagnostics: Omit<KvDiagnostics, 'status'> | null;
  /** The doctor's time of day before the question and after the answer. */
  readonly between: readonly [number, number];
}

/** A node that has not. `node` is its URL if its name is not known. */
export interface Silent {
  readonly node: string;
  readonly why: string;
}

/** All that the diagnosis goes by. */
export interface Examination {
  readonly answering: readonly Answering[];
  readonly silent: readonly Silent[];
  /** The result of the comparison that the doctor asked for; empty if there was none in time. */
  readonly comparisons: readonly KvComparison[];
  /** Whether `synod run kv` runs the nodes, so that other commands help. */
  readonly isLaunched: boolean;
}

export interface Finding {
  /** `error`: something does not work. `warning`: it may soon not work. */
  readonly severity: 'error' | 'warning';
  readonly code: string;
  /** The nodes to look at. */
  readonly nodes: readonly string[];
  /** The shards that it holds for; none if it is not about shards, or the store has only one. */
  readonly shards: readonly number[];
  readonly problem: string;
  readonly advice: string;
}

const of =
  (severity: Finding['severity']) =>
  (code: string, nodes: readonly string[], problem: string, advice: string): Finding => ({
    severity,
    code,
    nodes,
    shards: [],
    problem,
    advice,
  });

export const error = of('error');
export const warning = of('warning');
