import type { KvStatus } from '@synod/kv';
import type { KvComparison, KvDiagnostics } from '@synod/kv/internal';

export interface AnsweringNode {
  readonly node: string;
  readonly status: KvStatus;
  readonly diagnostics: Omit<KvDiagnostics, 'status'>;
  /** The local wall-clock time before the request and after the response. */
  readonly between: readonly [number, number];
}

/** A node that did not answer. `node` is its URL if its name is unknown. */
export interface SilentNode {
  readonly node: string;
  readonly why: string;
}

/** The data from which the diagnosis is made. */
export interface ClusterExamination {
  readonly answering: readonly AnsweringNode[];
  readonly silent: readonly SilentNode[];
  /** The result of the comparison that the doctor asked for; empty if there was none in time. */
  readonly comparisons: readonly KvComparison[];
  /** Whether `synod run kv` manages the nodes. The advice names different commands then. */
  readonly isLaunched: boolean;
}

export interface DoctorFinding {
  /** `error`: something is broken. `warning`: something may break soon. */
  readonly severity: 'error' | 'warning';
  readonly code: string;
  /** The nodes to look at. */
  readonly nodes: readonly string[];
  /** The affected shards. Empty if the finding is not about shards, or the store has only one. */
  readonly shards: readonly number[];
  readonly problem: string;
  readonly advice: string;
}

const of =
  (severity: DoctorFinding['severity']) =>
  (code: string, nodes: readonly string[], problem: string, advice: string): DoctorFinding => ({
    severity,
    code,
    nodes,
    shards: [],
    problem,
    advice,
  });

export const errorFinding = of('error');
export const warningFinding = of('warning');
