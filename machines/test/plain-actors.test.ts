/** @module-tag slow */

import { type Address, nodeOf } from '@synod/protocol';
import { Stepper } from '@synod/protocol/internal/host';
import { VirtualTimers } from '@synod/statechart/internal';
import { specifications } from '@synod/test-support/specifications';
import { expect, it } from 'vitest';
import { type AnyActorRef, type AnyEventObject, type AnyMachineSnapshot, createActor } from 'xstate';

const STEPS = 600;
const LATENCY_MS = 3;

/**
 * Runs a protocol's first simulation under `createActor`, with a host that only carries messages, and stops one node
 * halfway. Beside each actor, the pure steps that Synod's own hosts take get the same events.
 */
function run({ roles, simulations: [simulation] }: (typeof specifications)[number]) {
  const timers = new VirtualTimers();
  const clock = {
    setTimeout: (callback: () => void, ms: number) => timers.setTimeout(callback, ms),
    clearTimeout: (timer: never) => timers.clearTimeout(timer),
    now: () => timers.now,
  };
  const size = { nodes: simulation?.nodes.default ?? 0, clients: simulation?.clients.default ?? 0, seed: 1 };
  const { members, requests = [] } = simulation?.configure(size) ?? expect.fail('no simulation');
  const actors = new Map<Address, AnyActorRef>();
  const faults: string[] = [];
  let steps = 0;
  for (const [seed, { address: self, role, input: own }] of members.entries()) {
    const protocol = roles[role] ?? expect.fail(role);
    const input = { self, seed, ...own };
    const stepper = new Stepper(protocol);
    /** When each of the timers that Synod would have set is due. */
    const due = new Map<string, { readonly at: number; readonly type: string }>();
    let expected: AnyMachineSnapshot;
    const follow = (step: ReturnType<Stepper['start']>) => {
      expected = step.snapshot;
      for (const timer of step.timers) {
        if (timer.kind === 'cancelTimer') due.delete(timer.id);
        else due.set(timer.id, { at: timers.now + timer.delayMs, type: timer.event.type });
      }
    };
    follow(stepper.start(input));
    const compare = (event: AnyEventObject) => {
      steps++;
      if (event.at !== timers.now) faults.push(`${self} takes ${event.type} without the time`);
      if (!sent.has(event.type)) {
        const [id] = [...due].find(([, { at, type }]) => type === event.type && at === timers.now) ?? [];
        if (id === undefined) faults.push(`${self} takes the replaced timer ${event.type}`);
        else due.delete(id);
      }
      follow(stepper.take(expected, event));
    };
    /** Holds the type of the event that the host is sending. */
    const sent = new Set<string>();
    let taken: AnyEventObject | undefined;
    const actor = createActor(protocol.machine, {
      input,
      clock,
      inspect(event) {
        if (event.type === '@xstate.microstep') taken ??= event.event;
        if (event.type !== '@xstate.snapshot') return;
        if (taken && !/^xstate\.(init|stop)$/.test(taken.type)) compare(taken);
        taken = undefined;
        const { value, context } = event.snapshot as AnyMachineSnapshot;
        if (event.snapshot.status !== 'active') return;
        if (JSON.stringify([value, context]) !== JSON.stringify([expected.value, expected.context]))
          faults.push(`${self} differs after ${event.event.type}`);
      },
    });
    actor.subscribe({ error: (error) => faults.push(`${self} fails: ${error}`) });
    actor.on('send', ({ to, message }: AnyEventObject) => {
      for (const each of [to].flat()) timers.setTimeout(() => deliver(each, { ...message, from: self }), LATENCY_MS);
    });
    actors.set(self, Object.assign(actor, { sent }));
  }
  function deliver(to: Address, event: AnyEventObject): void {
    const actor = actors.get(to) as (AnyActorRef & { sent: Set<string> }) | undefined;
    if (actor?.getSnapshot().status !== 'active') return;
    actor.sent.add(event.type);
    actor.send(event);
    actor.sent.clear();
  }
  for (const { to, event, from = `system@${nodeOf(to)}`, atMs } of requests)
    timers.setTimeout(() => deliver(to, { ...event, from }), atMs);
  for (const actor of actors.values()) actor.start();
  const runUntil = (count: number) => {
    while (steps < count && faults.length === 0 && timers.fireNext(600_000));
  };
  runUntil(STEPS / 2);
  const lost = nodeOf(members.at(-1)?.address as Address);
  for (const [address, actor] of actors) if (nodeOf(address) === lost) actor.stop();
  runUntil(STEPS);
  return { faults, steps };
}

// A specification without a simulation is only a model of other code.
const simulated = specifications.filter(({ simulations }) => simulations.length > 0);

it.each(simulated.map((each) => [each.name, each] as const))(
  '%s takes the same steps under createActor as in the hosts of Synod',
  (_, specification) => {
    const { faults, steps } = run(specification);
    expect(faults.slice(0, 3)).toEqual([]);
    expect(steps).toBeGreaterThan(5);
  },
);
