import { nodeOf, type SimulationConfiguration } from '@synod/protocol';
import { type Clock, type System, systemClock } from '@synod/runtime';

/** Milliseconds before members are notified of a crash. By then the crashed node's last messages have arrived. */
export const DETECTION_MS = 500;

/** Makes the requests to this node's members at their times. Those before `sinceMs` are lost: the node was down. */
export function makeRequests(
  system: System,
  { requests = [] }: SimulationConfiguration,
  clock: Clock,
  sinceMs: number,
): void {
  const own = requests.filter(({ to, atMs }) => nodeOf(to) === system.node && atMs >= sinceMs);
  own.sort((a, b) => a.atMs - b.atMs);
  const schedule = (index: number): void => {
    const request = own[index];
    if (!request) return;
    const { to, event, atMs } = request;
    const make = () => {
      system.send(to, event);
      schedule(index + 1);
    };
    clock.setTimer(make, Math.max(0, atMs - clock.now()), true);
  };
  schedule(0);
}

/** Notifies this node's members that the members on `node` are permanently down, if the simulation has `crashStop`. */
export function detectCrash(system: System, { members, crashStop }: SimulationConfiguration, node: string): void {
  if (!crashStop) return;
  const on = (name: string) => members.map(({ address }) => address).filter((address) => nodeOf(address) === name);
  const notify = () => {
    for (const member of on(system.node)) for (const down of on(node)) system.send(member, crashStop(down));
  };
  systemClock.setTimer(notify, DETECTION_MS, true);
}
