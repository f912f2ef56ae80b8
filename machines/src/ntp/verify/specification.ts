import {
  address,
  defineSpecification,
  inRole,
  type Member,
  type NodeView,
  type Property,
  replacing,
  upTo,
} from '@synod/protocol';
import { describeFirst } from '../../_shared/evidence.ts';
import { processResponse } from '../association.ts';
import { read } from '../clock.ts';
import { errorBound, type NtpContext } from '../context.ts';
import { disciplineActions } from '../discipline.ts';
import { filterClockSamples, maxSampleError, offsetFromSample } from '../filter.ts';
import { ntp } from '../machine.ts';
import { dropOutliers } from '../selection.ts';
import { lesson } from './lesson.ts';

// In models and simulations, the hosts' clocks are correct and start at 0.
// The inputs `time` and `frequency` give a machine its initial error.

const clocks = (nodes: readonly NodeView[]) =>
  inRole<NtpContext>(nodes, 'clock').filter(({ context }) => context.servers.length > 0 && context.system.stratum > 0);

/** A clock's error and its bound, at the latest host time recorded in the context. */
function accuracyOf(context: NtpContext) {
  const at = Math.max(context.clock.at, ...context.servers.map(({ samples }) => samples[0]?.at ?? 0));
  return { error: Math.abs(read(context.clock, at) - at), bound: errorBound(context, at) };
}

const withinRootDistance: Property = {
  name: 'Within Root Distance',
  about: 'A clock is never further from the true time than the error bound that it reports.',
  source: '§11.2: the root distance is the most by which a clock can be wrong',
  kind: 'always',
  holds: (nodes) =>
    clocks(nodes).every(({ context }) => {
      const { error, bound } = accuracyOf(context);
      return error <= bound;
    }),
  evidence: (nodes) =>
    describeFirst(clocks(nodes), ({ actor, context }) => {
      const { error, bound } = accuracyOf(context);
      return (
        error > bound && {
          summary: `The clock of ${actor} is ${error.toFixed(1)} ms off, but claims an error of at most ${bound.toFixed(1)} ms.`,
          facts: [
            { actor, label: 'true error (ms)', value: error, isWrong: true },
            { actor, label: 'claimed bound (ms)', value: bound },
            { actor, label: 'follows', value: context.system.refid },
            ...inRole<NtpContext>(nodes, 'clock')
              .filter((each) => each.context.servers.length === 0)
              .map((server) => ({
                actor: server.actor,
                label: 'true error (ms)',
                value: accuracyOf(server.context).error,
                isWrong: server.actor === context.system.refid,
              })),
          ],
        }
      );
    }),
};

const bestSample: Property = {
  name: 'Best Sample',
  about: "Of a server's last eight samples, a clock uses the one with the smallest possible error.",
  source: '§10: of the last eight samples of a server, the one is used that can be wrong by least',
  kind: 'step',
  holds: ({ context }, after) => {
    const was = context as NtpContext;
    const { clock, usedAt, system, servers } = after.context as NtpContext;
    if (usedAt === was.usedAt || system.at === was.system.at) return true;
    const samples = servers.find(({ address }) => address === system.refid)?.samples ?? [];
    const errors = samples.map((each) => maxSampleError(was.clock, clock.at, each));
    return samples.some(({ at }, index) => at === usedAt && errors[index] === Math.min(...errors));
  },
  evidence: (before, { actor, context }) => {
    const { clock, usedAt, system, servers } = context as NtpContext;
    const facts = (servers.find(({ address }) => address === system.refid)?.samples ?? []).map((sample) => ({
      label: `possible error of ${sample.at === usedAt ? 'the used' : 'another'} sample (ms)`,
      value: maxSampleError((before.context as NtpContext).clock, clock.at, sample),
      isWrong: sample.at === usedAt,
    }));
    return { summary: `${actor} uses a sample of ${system.refid} although it has a better one.`, facts };
  },
};

const noStepOnASpike: Property = {
  name: 'No Step on a Spike',
  about: 'A clock that is set jumps only after a large offset has lasted for some time.',
  source: '§12: a clock that is set is set again only when an offset above 128 ms has lasted',
  kind: 'step',
  holds: ({ value, context }, after) => {
    const was = context as NtpContext;
    const { clock } = after.context as NtpContext;
    const isStep = Math.abs(read(clock, clock.at) - read(was.clock, clock.at)) > 1e-3;
    return !isStep || /.SET/.test(String(value)) || (value === 'SPIK' && clock.at - was.first.at >= was.stepoutMs);
  },
  evidence: (before, { actor, context }) => {
    const was = before.context as NtpContext;
    const { clock } = context as NtpContext;
    const jump = read(clock, clock.at) - read(was.clock, clock.at);
    return {
      summary: `The clock of ${actor} jumps by ${jump.toFixed(0)} ms before the offset has lasted ${was.stepoutMs} ms.`,
      facts: [
        { actor, label: 'state before the jump', value: before.value },
        { actor, label: 'jump (ms)', value: jump, isWrong: true },
      ],
    };
  },
};

const properties = [withinRootDistance, bestSample, noStepOnASpike];

const FALSE_MS = 300;
const SET = 'every clock is set';

/** Primary servers, the first of which is wrong, and clocks that ask them. */
function network(primary: number, count: number, input: object): readonly Member[] {
  const servers = upTo(primary).map((number) => `s${number}`);
  return [
    ...servers.map((node, index) => ({
      ...{ address: address('ntp', node), role: 'clock' },
      input: { time: index === 0 ? FALSE_MS : 0 },
    })),
    ...upTo(count).map((number) => ({
      ...{ address: address('ntp', `n${number}`), role: 'clock' },
      input: { servers, time: 1_000 * number, ...input },
    })),
  ];
}

/** The protocol's roles, properties, models and mutants, for the checker and the simulator. */
export const specification = defineSpecification({
  name: 'ntp',
  title: 'Network Time Protocol',
  roles: { clock: ntp },
  lesson: { ...lesson, properties: [bestSample, noStepOnASpike] },
  // No time passes in a model. The simulations check what depends on it.
  accept: ['time'],
  models: [
    {
      name: 'first-time',
      about:
        'A clock asks servers, one of which is wrong, and is set by the first answers, in whichever order they come.',
      nodes: { default: 3, min: 3, max: 5 },
      configure: (count) => ({
        members: network(count, 1, { minSamples: 1 }),
        properties: [
          ...properties,
          {
            name: 'Set',
            about: 'The clock is set in the end, although one server is wrong.',
            source: '§11.2.1: those that agree outvote one that is wrong',
            kind: 'eventually',
            holds: (nodes) => clocks(nodes).length === 1,
          },
        ],
        // Answers come before the next request.
        timerMayFire: (_, __, { inFlight }) => inFlight.length === 0,
        within: (nodes) => inRole<NtpContext>(nodes, 'clock').every(({ context }) => context.burst >= 6),
      }),
      expected: [
        { nodes: 3, distinct: 85, depth: 16 },
        { nodes: 5, distinct: 2_217, depth: 24 },
      ],
    },
  ],
  simulations: [
    {
      name: 'disturbed',
      about:
        'Clocks that start ahead (n1 by 1,000 ms) and run 10 ppm too fast ask four servers twice per second, one of which is wrong by 300 ms.',
      nodes: { default: 2, min: 1, max: 20 },
      clients: { default: 0, min: 0, max: 0 },
      configure: ({ nodes }) => ({
        members: network(4, nodes, { pollMs: 500, frequency: 10e-6, stepoutMs: 10_000 }),
        properties,
        maxDrift: 0,
        progress: { about: SET, withinMs: 10_000, holds: (now) => clocks(now).length === nodes },
      }),
    },
    {
      name: 'jumps',
      about:
        'The clocks of all but the servers jump, and run much too fast or slow for some seconds. Afterwards, they are set again.',
      nodes: { default: 2, min: 1, max: 20 },
      clients: { default: 0, min: 0, max: 0 },
      configure: ({ nodes }) => ({
        members: network(4, nodes, { pollMs: 500, frequency: 0, stepoutMs: 10_000 }).map((member, index) => ({
          ...member,
          stable: index < 4,
        })),
        properties: [bestSample, noStepOnASpike],
        progress: {
          about: 'every clock is synchronised',
          withinMs: 30_000,
          holds: (now) => clocks(now).filter(({ value }) => value === 'SYNC').length === nodes,
        },
      }),
    },
    {
      name: 'hours',
      about:
        'Clocks that ask four servers every 64 seconds, and measure their frequency for 900 seconds. Run it for some hours.',
      nodes: { default: 2, min: 1, max: 20 },
      clients: { default: 0, min: 0, max: 0 },
      configure: ({ nodes }) => ({
        members: network(4, nodes, {}),
        properties,
        maxDrift: 0,
        progress: { about: SET, withinMs: 600_000, holds: (now) => clocks(now).length === nodes },
      }),
    },
  ],
  // Kiss-o'-death responses, which no server in the models sends.
  cases: {
    clock: {
      inputs: [{ self: 'ntp@n1', seed: 1, servers: ['s1', 's2'], minSamples: 1 }],
      events: [
        ...['DENY', 'RATE'].map((refid) => ({
          ...{ type: 'Response', from: 'ntp@s1', stratum: 0, refid, rootDelay: 0, rootDispersion: 0 },
          ...{ origin: 0, receive: 0, transmit: 0 },
        })),
        // Small offsets and spikes, before and after the stepout interval.
        ...[10, 200, 300, 20, 400].map((offset, index) => ({
          type: 'update',
          at: (index < 3 ? 1_000 : 1_000_000) + offset,
          offset,
          stratum: 2,
          refid: 's1',
          rootDelay: 0,
          rootDispersion: 0,
        })),
      ],
    },
  },
  mutants: [
    {
      name: 'takes-the-newest',
      mistake: 'The filter takes the offset of the newest sample, not that of the one with the least delay.',
      source: '§10',
      role: 'clock',
      mutate: replacing({
        measure: processResponse((clock, at, samples) => {
          const [newest] = samples;
          const filtered = filterClockSamples(clock, at, samples);
          return (
            newest && filtered && { ...filtered, sampledAt: newest.at, offset: offsetFromSample(clock, at, newest) }
          );
        }),
      }),
      violates: ['Best Sample', 'Within Root Distance'],
      simulate: { simulation: 'disturbed', faults: ['delay'], seeds: 5, seconds: 30 },
    },
    {
      name: 'follows-the-nearest',
      mistake:
        'The clock follows the server with the least root distance, without asking whether the others agree. Until they do, it should stay unset (FSET).',
      source: '§11.2.1: falsetickers',
      role: 'clock',
      mutate: replacing({
        measure: processResponse(filterClockSamples, (_, candidates) => dropOutliers(candidates).slice(0, 1)),
      }),
      violates: ['Within Root Distance'],
      simulate: { simulation: 'disturbed', faults: [], seeds: 5, seconds: 30 },
    },
    {
      name: 'steps-on-a-spike',
      mistake: 'The clock is stepped by the first offset above 128 ms.',
      source: '§12',
      role: 'clock',
      mutate: replacing({ noteSpike: disciplineActions.step }),
      violates: ['No Step on a Spike'],
      simulate: { simulation: 'jumps', faults: ['skew'], seeds: 5, seconds: 30 },
    },
  ],
});
