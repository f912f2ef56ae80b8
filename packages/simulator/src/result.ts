import type { TraceRecord } from '@synod/protocol';
import type { ProtocolWarning } from '@synod/protocol/internal/verify';
import type { Coverage } from './coverage.ts';
import type { Schedule } from './faults.ts';
import type { Violation } from './violation.ts';

/** The result of a run. Apart from `wallSeconds`, it depends only on the seed and the options. */
export interface SimulationResult {
  readonly seed: number;
  readonly nodes: number;
  readonly clients: number;
  readonly schedule: Schedule;
  /** The settings and features that a swarm simulation has drawn from the seed. */
  readonly drawn?: readonly string[];
  /** `steps`: steps of machines. `events`: all events, including lost messages and faults. */
  readonly steps: number;
  readonly events: number;
  /** Number of messages that members sent, including lost ones. */
  readonly messages: number;
  readonly simulatedSeconds: number;
  readonly wallSeconds: number;
  /** The violations that ended the run. Empty if there were none. */
  readonly violations: readonly Violation[];
  /** Messages that the runtime would lose or change, and steps that are not pure. Absent if there are none. */
  readonly warnings?: readonly ProtocolWarning[];
  /**
   * Whether the clients' history was checked.
   * False after another violation, without an object, or if the history is too large.
   */
  readonly historyJudged: boolean;
  readonly coverage: Coverage;
  /** The trace, if requested. */
  readonly trace?: readonly TraceRecord[];
}
