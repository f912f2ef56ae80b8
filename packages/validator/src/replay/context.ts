import type { Protocol } from '@synod/protocol';
import { Stepper } from '@synod/protocol/internal/host';
import type { TraceLimits } from '@synod/protocol/internal/trace';
import { ProtocolChart } from './allowed.ts';
import type { TransportGuarantees } from './messages.ts';

/** A protocol with the stepper and chart that replay its actors. */
export interface ReplayRole {
  readonly protocol: Protocol;
  readonly stepper: Stepper;
  readonly chart: ProtocolChart;
}

/** The protocols and settings shared by all actors of a trace. */
export interface ReplayContext {
  /** Keyed by protocol name. */
  readonly roles: ReadonlyMap<string, ReplayRole>;
  readonly guarantees: Required<TransportGuarantees>;
  /** How much of a changed field is compared. */
  readonly limits: TraceLimits;
  /** Whether the records' `changed` fields are already truncated to the limits, as they are in a file. */
  readonly isCut: boolean;
  /** The nodes whose clock a fault has set apart from that of the trace. */
  readonly skewed: Set<string>;
}

export const replayRoleOf = (protocol: Protocol): ReplayRole => ({
  protocol,
  stepper: new Stepper(protocol),
  chart: new ProtocolChart(protocol),
});
