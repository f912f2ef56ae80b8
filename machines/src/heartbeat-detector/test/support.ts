import { type Address, inRole, type Protocol } from '@synod/protocol';
import { ScriptedProcesses } from '../../../test/support/processes.ts';
import type { DetectorContext, DetectorInput } from '../context.ts';
import { detectorCluster, MONITORED_ADDRESS } from '../verify/cluster.ts';
import { specification } from '../verify/specification.ts';

export const q1: Address = 'detector@q1';
export const q2: Address = 'detector@q2';
export const q3: Address = 'detector@q3';

/** A process, and three detectors that watch it; its first heartbeat is on the way. */
export class DetectorGroup extends ScriptedProcesses {
  constructor(input: Partial<DetectorInput> = {}) {
    super();
    for (const { address, role, input: given = {} } of detectorCluster(3, input))
      this.add(address, role, specification.roles[role] as Protocol, given);
  }

  context(address: Address): DetectorContext {
    const found = inRole<DetectorContext>(this.views, 'detector').find(({ actor }) => actor === address);
    if (!found) throw new Error(`no ${address}`);
    return found.context;
  }

  /** The state of each detector. */
  get judged(): readonly (string | undefined)[] {
    return [q1, q2, q3].map((each) => this.states[each as Address]);
  }

  /** Delivers a heartbeat to all detectors. */
  beat(): this {
    this.timeout(MONITORED_ADDRESS, 'heartbeatInterval');
    this.settle();
    return this;
  }

  /** Fires the timeouts of these detectors, and delivers their messages. */
  silence(...addresses: readonly (Address | undefined)[]): this {
    for (const each of addresses) this.timeout(each as Address, 'timeout');
    this.settle();
    return this;
  }
}
