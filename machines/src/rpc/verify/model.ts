import { address, type CheckConfiguration, type Member, type NodeView, upTo } from '@synod/protocol';
import type { ExternalRequest, Model } from '@synod/protocol/internal/verify';
import { matchesState } from 'xstate';
import type { CalleeContext } from '../callee-context.ts';
import type { CallerContext, Semantics } from '../caller-context.ts';
import { WATCHDOG_TIMER_ID } from '../watch.ts';
import {
  callReturns,
  callRunsTwice,
  cancelledCallStops,
  resultReleased,
  safety,
  streamProperties,
} from './properties.ts';

export const callerAddress = (client: number) => address('caller', `c${client}`);
export const calleeAddress = (client: number) => address(`callee-${client}`, 'n1');

/** An activity on a client, and its callee on the server. */
export const callerAndCallee = (client: number, input: object = {}): readonly Member[] => [
  { address: callerAddress(client), role: 'caller', input: { callee: calleeAddress(client), audit: true, ...input } },
  { address: calleeAddress(client), role: 'callee', input: { audit: true, ...input } },
];

export const callEvent = (semantics: Semantics, more: object = {}) => ({
  ...{ type: 'rpc.call', procedure: 'transfer', semantics, timeoutMs: 1_000 },
  ...more,
});

export const CANCEL_EVENT = { type: 'rpc.cancel', code: 'CANCELLED', message: 'The call was cancelled.' };

const call = (semantics: Semantics, more?: object): ExternalRequest => ({
  to: callerAddress(1),
  event: callEvent(semantics, more),
});
const cancel: ExternalRequest = { to: callerAddress(1), event: CANCEL_EVENT };
const finish: ExternalRequest = { to: calleeAddress(1), event: { type: 'rpc.return' } };
const yieldItem: ExternalRequest = { to: calleeAddress(1), event: { type: 'rpc.yield' } };
const always = (request: ExternalRequest): ExternalRequest => ({ ...request, times: 'always' });

type Pair = readonly [NodeView<CallerContext>, NodeView<CalleeContext>];

/** A model in which the apps use the API correctly, make the given number of calls, and yield at most three items. */
const modelConfiguration = (calls: number): Pick<CheckConfiguration, 'members' | 'ignored' | 'requestMayCome'> => ({
  members: callerAndCallee(1),
  ignored: ['waitMs'],
  requestMayCome: ({ event: { type } }, nodes) => {
    const [caller, callee] = nodes as Pair;
    if (type === 'rpc.call') return caller.context.request === null && caller.context.seq < calls;
    return matchesState('bound.executing', callee.value) && (type !== 'rpc.yield' || callee.context.yielded < 3);
  },
});

/** A timer schedule in which the watchdog never fires, and other timers fire only when no message is in flight. */
const patient: NonNullable<CheckConfiguration['timerMayFire']> = ({ id }, _, { inFlight }) =>
  id !== WATCHDOG_TIMER_ID && inFlight.length === 0;

/**
 * Like `patient`, but the watchdog may fire at any time, which expires a deadline or makes the callee forget its
 * caller.
 */
const forgetful: typeof patient = (timer, nodes, network) =>
  timer.id === WATCHDOG_TIMER_ID ? (nodes as Pair)[1].context.generation < 3 : patient(timer, nodes, network);

const model = (
  name: string,
  about: string,
  [distinct, depth]: [number, number],
  configuration: CheckConfiguration,
): Model => ({
  name,
  about,
  nodes: { default: 2, min: 2, max: 2 },
  configure: () => configuration,
  expected: [{ nodes: 2, distinct, depth }],
});

export const models: readonly Model[] = [
  model(
    'at-most-once',
    'One call. One message may be lost and one duplicated. One side may crash, and the callee may forget at any time.',
    [10_014, 20],
    {
      ...modelConfiguration(1),
      requests: [call('at-most-once'), always(finish)],
      faults: { drops: 1, duplicates: 1, crashes: 1 },
      timerMayFire: forgetful,
      properties: safety['at-most-once'],
    },
  ),
  model('at-least-once', 'One call returns although two messages are lost and the callee crashes.', [5_528, 23], {
    ...modelConfiguration(1),
    members: callerAndCallee(1).map((member) => ({ ...member, stable: member.role === 'caller' })),
    requests: [call('at-least-once'), ...upTo(4).map(() => finish)],
    faults: { drops: 2, crashes: 1 },
    timerMayFire: patient,
    properties: [...safety['at-least-once'], callReturns, callRunsTwice],
  }),
  model(
    'maybe',
    'Two calls. One message may be lost, one side may crash, and the callee may forget at any time.',
    [7_103, 16],
    {
      ...modelConfiguration(2),
      requests: [always(call('maybe')), always(finish)],
      faults: { drops: 1, crashes: 1 },
      timerMayFire: forgetful,
      properties: safety.maybe,
    },
  ),
  model(
    'duplicates',
    'Two calls, at most once. Each message arrives any number of times, in any order. Timers fire at any time; the callee forgets once.',
    [24_375, 27],
    {
      ...modelConfiguration(2),
      requests: [always(call('at-most-once')), always(finish)],
      network: { order: 'duplicating' },
      timerMayFire: ({ id, actor }, nodes) =>
        id !== WATCHDOG_TIMER_ID || actor === callerAddress(1) || (nodes as Pair)[1].context.generation < 2,
      properties: safety['at-most-once'],
    },
  ),
  model(
    'restart',
    'One call, at most once. Each message arrives any number of times, also after two crashes.',
    [2_120, 20],
    {
      ...modelConfiguration(1),
      requests: [call('at-most-once'), always(finish)],
      network: { order: 'duplicating' },
      faults: { crashes: 2 },
      timerMayFire: ({ id }) => id !== WATCHDOG_TIMER_ID,
      properties: safety['at-most-once'],
    },
  ),
  model('loss', 'One call, at most once, returns although any three messages are lost.', [158, 17], {
    ...modelConfiguration(1),
    requests: [call('at-most-once'), finish],
    faults: { drops: 3 },
    timerMayFire: patient,
    properties: [...safety['at-most-once'], callReturns],
  }),
  model(
    'acknowledgement',
    'One call, at most once, with two duplicates. Its result is freed without expiry.',
    [262, 14],
    {
      ...modelConfiguration(1),
      requests: [call('at-most-once'), finish],
      faults: { duplicates: 2 },
      timerMayFire: patient,
      properties: [...safety['at-most-once'], resultReleased],
    },
  ),
  model(
    'stream',
    'Up to three items through a window of two. One message may be lost, and one duplicated.',
    [31_918, 22],
    {
      ...modelConfiguration(1),
      requests: [call('at-most-once', { window: 2 }), always(yieldItem), finish],
      faults: { drops: 1, duplicates: 1 },
      timerMayFire: patient,
      properties: [...safety['at-most-once'], ...streamProperties, callReturns],
    },
  ),
  model(
    'cancel',
    'A procedure that never returns is cancelled. Two messages may be lost, and one duplicated.',
    [452, 17],
    {
      ...modelConfiguration(1),
      requests: [call('at-most-once'), cancel],
      faults: { drops: 2, duplicates: 1 },
      timerMayFire: patient,
      properties: [...safety['at-most-once'], cancelledCallStops],
    },
  ),
];
