import { check } from '@synod/checker';
import { lamportReceive } from '@synod/clocks';
import { inRole, replacing } from '@synod/protocol';
import { few } from '@synod/test-support/few';
import { expect, it } from 'vitest';
import { type MutexContext, mutex, specification } from '../index.ts';
import { act, guard, withoutRequest, withRequest } from '../machine.ts';

/**
 * The chart with the rules of the module LamportMutex of the TLA+ Examples (Stephan Merz),
 * <https://github.com/tlaplus/Examples>. There only requests have timestamps, only their receipt moves a clock,
 * acknowledgements are counted, and to enter is a step of its own.
 */
const process = replacing({
  request: act((mutex) => ({
    change: withRequest(mutex, mutex.self, mutex.clock),
    send: { to: mutex.peers, message: { type: 'Request', timestamp: mutex.clock + 1 } },
  })),
  acknowledge: act('Request', (mutex, { from, timestamp }) => ({
    change: { clock: lamportReceive(mutex.clock, timestamp - 1), ...withRequest(mutex, from, timestamp - 1) },
    reply: { type: 'Acknowledge', timestamp: 1 },
  })),
  hear: act('Acknowledge', ({ heard }, { from }) => ({ change: { heard: { ...heard, [from]: 0 } } })),
  isGranted: guard(
    ({ self, peers, queue: [first], heard }, { type }) =>
      (type as string) === 'mutex.enter' && first?.process === self && peers.every((peer) => peer in heard),
  ),
  release: act((mutex) => ({
    change: { heard: {}, ...withoutRequest(mutex, mutex.self) },
    send: { to: mutex.peers, message: { type: 'Release', timestamp: 1 } },
  })),
  forget: act('Release', (mutex, { from }) => ({ change: withoutRequest(mutex, from) })),
})(mutex);

/** Clocks go from 0 to 5 here, and from 1 to 6 there and in messages. */
const within = (nodes: Parameters<typeof inRole>[0]): boolean =>
  inRole<MutexContext>(nodes, 'process').every(({ context }) => context.clock <= 5);

const SIZES = [
  [2, 1_043],
  // As published: specifications/lamport_mutex/manifest.json.
  [3, 724_274],
] as const;

it.each(few(SIZES))('the module of the TLA+ Examples has, with %i processes, %i states', (nodes, states) => {
  const again = specification.models[0]?.configure(nodes);
  const { members = [], requests = [] } = again ?? {};
  const enter = members.map(({ address: to }) => ({ to, event: { type: 'mutex.enter' }, times: 'always' as const }));
  const result = check(
    { ...again, members, properties: again?.properties ?? [], requests: [...requests, ...enter], within },
    { process },
  );
  // TLC does not count what lies outside a constraint.
  expect(result.distinct - (result.outside ?? 0)).toBe(states);
  for (const { name, verdict } of result.properties) expect(verdict, name).toBe('holds');
});
