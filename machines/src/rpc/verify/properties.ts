import { inRole, type NodeView, type Property } from '@synod/protocol';
import type { StateProperty } from '@synod/protocol/internal/define';
import { describeFirst } from '../../_shared/evidence.ts';
import type { CalleeContext } from '../callee-context.ts';
import type { CallerContext, Semantics } from '../caller-context.ts';

type OfPair = (caller: CallerContext, callee: CalleeContext) => boolean;

/** Checks a condition for each caller and its callee, which are listed in the same order. */
const ofEachPair =
  (holds: OfPair) =>
  (nodes: readonly NodeView[]): boolean => {
    const callees = inRole<CalleeContext>(nodes, 'callee');
    return inRole<CallerContext>(nodes, 'caller').every(({ context }, at) =>
      holds(context, (callees[at] as NodeView<CalleeContext>).context),
    );
  };

const property = (
  kind: StateProperty['kind'],
  name: string,
  about: string,
  source: string,
  holds: OfPair,
): StateProperty => ({
  ...{ kind, name, about, source },
  holds: ofEachPair(holds),
});

const hasRun: OfPair = ({ seq }, { runs }) => runs?.includes(seq) === true;
const noneRanTwice: OfPair = (_, { runs }) => new Set(runs).size === (runs?.length ?? 0);

const describeSecondRun = (nodes: readonly NodeView[]) =>
  describeFirst(inRole<CalleeContext>(nodes, 'callee'), ({ actor, context: { runs } }) => {
    const twice = runs?.find((seq, at) => runs.indexOf(seq) < at);
    return (
      twice !== undefined && {
        summary: `${actor} has run call ${twice} twice.`,
        facts: [{ actor, label: 'calls that it has run', value: runs, isWrong: true }],
      }
    );
  });

const common = [
  property(
    'always',
    'At Least Once',
    'A call that returns has run on the callee.',
    'Birrell and Nelson: a call that returns has run',
    (caller, callee) => caller.outcome !== 'returned' || hasRun(caller, callee),
  ),
  property(
    'always',
    'Honest Errors',
    'A call whose error says that it did not run never runs.',
    'a call whose error says that it did not run never runs',
    (caller, callee) => caller.outcome !== 'no' || !hasRun(caller, callee),
  ),
];

export const safety: Readonly<Record<Semantics, readonly Property[]>> = {
  'at-most-once': [
    {
      ...property(
        'always',
        'At Most Once',
        'The callee never runs a call twice, however often it is sent.',
        'Birrell and Nelson: no call runs twice',
        noneRanTwice,
      ),
      evidence: describeSecondRun,
    },
    ...common,
  ],
  'at-least-once': common,
  maybe: [
    property(
      'always',
      'Maybe',
      'A call that is sent once runs once or not at all.',
      'a call that is sent once runs once or not at all',
      noneRanTwice,
    ),
    ...common,
  ],
};

export const streamProperties = [
  property(
    'always',
    'Stream Order',
    'The items of a stream arrive once each, in order, and before its end.',
    'items arrive once and in order, and all of them before the end',
    ({ delivered, outcome, seq, received }, callee) =>
      (delivered ?? []).every((index, place) => index === place) &&
      (outcome !== 'returned' || callee.seq !== seq || callee.yielded === 0 || received === callee.yielded),
  ),
  property(
    'always',
    'Bounded Buffers',
    'Neither side of a stream holds more items than its window allows.',
    'neither side holds more items than the window',
    ({ early, request }, { items, window }) => early.length <= (request?.window ?? 0) && items.length <= window,
  ),
];

export const callRunsTwice = property(
  'sometimes',
  'Runs Twice',
  'In some run, a repeated call runs twice.',
  'the price of retransmission without kept results',
  (caller, callee) => !noneRanTwice(caller, callee),
);

export const callReturns = property(
  'eventually',
  'Returns',
  'A call returns in the end, although messages are lost.',
  'Birrell and Nelson: a call returns although messages are lost',
  ({ outcome }) => outcome === 'returned',
);

export const resultReleased = property(
  'eventually',
  'Result Released',
  'In the end, the call returns and the callee frees the result that it kept.',
  'Birrell and Nelson: an acknowledgement frees the kept result',
  ({ outcome }, { result }) => outcome === 'returned' && result === null,
);

export const cancelledCallStops = property(
  'eventually',
  'Stops',
  'A cancelled call ends on both sides, although messages are lost.',
  'a procedure that was cancelled stops although messages are lost',
  ({ outcome }, { deadline }) => outcome !== null && deadline === null,
);
