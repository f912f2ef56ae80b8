import { inRole, type NodeView, type Property } from '@synod/protocol';
import type { Model } from '@synod/protocol/internal';
import type { SwimContext, SwimInput } from '../context.ts';
import { initialMembers } from '../members.ts';
import { swimProperties } from './properties.ts';
import { memberNames } from './simulation.ts';

const views = (nodes: readonly NodeView[]) => inRole<SwimContext>(nodes, 'member');

const sometimes = (
  name: string,
  about: string,
  source: string,
  holds: (nodes: readonly NodeView<SwimContext>[]) => boolean,
): Property => ({
  name,
  about,
  source,
  kind: 'sometimes',
  holds: (nodes: readonly NodeView[]) => holds(views(nodes)),
});

const holds = (nodes: readonly NodeView<SwimContext>[], status: string): boolean =>
  nodes.some(({ node, context }) => context.members.some((held) => held.node !== node && held.status === status));

const reached = [
  sometimes('A member is suspected', 'In some run, a member suspects another.', '§4.2', (nodes) =>
    holds(nodes, 'suspect'),
  ),
  sometimes('A member is held dead', 'In some run, a member declares another dead.', '§4.2', (nodes) =>
    holds(nodes, 'dead'),
  ),
];
const refuted = sometimes(
  'A suspicion is refuted',
  'In some run, a suspected member proves that it is alive.',
  '§4.2',
  (nodes) =>
    nodes.some(({ node, context }) =>
      context.members.some((held) => held.node !== node && held.status === 'alive' && held.incarnation > 0),
    ),
);

/** Settings that keep the model small: few updates, sent once or twice, and no table exchange. */
const input = (names: readonly string[]): Partial<SwimInput> => ({
  ...initialMembers(names),
  indirect: 1,
  retransmit: 2,
  pushPullMs: 0,
  lifeguard: { health: false, suspicion: true, buddy: true },
});

const group = (names: readonly string[], present: number, given: Partial<SwimInput> = {}) => ({
  members: names.slice(0, present).map((node) => ({
    address: `swim@${node}` as const,
    role: 'member',
    input: { ...input(names), ...given },
  })),
  properties: [...swimProperties, ...reached] as Property[],
  // These fields affect only timer lengths and the order of interchangeable members.
  ignored: ['random', 'phase', 'drawn', 'swaps'],
});

const bounded = (sequence: number, incarnation: number) => (nodes: readonly NodeView[]) =>
  views(nodes).every(({ context }) => context.sequence <= sequence && context.incarnation <= incarnation);

/** Retention timers never fire, because they only free memory. */
const timerMayFire = ({ id }: { readonly id: string }) => !id.startsWith('retention/');

/** Bounded models of SWIM. Timers may fire at any time, so that every answer may come too late. */
export const swimModels: readonly Model[] = [
  {
    name: 'refutation',
    about:
      'Members may suspect each other, refute suspicions, and be wrongly declared dead, because any reply may be late. Two probes per member, and one refutation.',
    nodes: { default: 2, min: 2, max: 2 },
    configure: (nodes) => {
      const given = group(memberNames(nodes), nodes);
      return { ...given, properties: [...given.properties, refuted], timerMayFire, within: bounded(2, 1) };
    },
    expected: [{ nodes: 2, distinct: 64_269, depth: 17 }],
  },
  {
    name: 'loss',
    about: 'Members suspect each other and refute suspicions. One message may be lost.',
    nodes: { default: 2, min: 2, max: 2 },
    configure: (nodes) => {
      const given = group(memberNames(nodes), nodes);
      return {
        ...given,
        properties: [...given.properties, refuted],
        timerMayFire,
        within: bounded(2, 1),
        faults: { drops: 1 },
      };
    },
    expected: [{ nodes: 2, distinct: 151_773, depth: 18 }],
  },
  {
    name: 'crash',
    about:
      'A member may crash at any time and restart. It must rejoin under its name, with a higher incarnation than any claim about it.',
    nodes: { default: 2, min: 2, max: 2 },
    configure: (nodes) => {
      const given = group(memberNames(nodes), nodes);
      return {
        ...given,
        properties: [...swimProperties, reached[0] as Property, refuted],
        timerMayFire,
        within: bounded(1, 1),
        faults: { crashes: 1 },
      };
    },
    expected: [{ nodes: 2, distinct: 1_468, depth: 13 }],
  },
  {
    name: 'indirect',
    about: 'Three members with one probe each. The third one pings on behalf of another.',
    nodes: { default: 3, min: 3, max: 3 },
    configure: (nodes) => {
      const given = group(memberNames(nodes), nodes);
      const asked = sometimes(
        'A third is asked',
        'In some run, a member asks another to ping on its behalf.',
        '§3.1',
        (all) => all.some(({ context }) => context.probe?.asked.length === 1),
      );
      return {
        ...given,
        properties: [...swimProperties, reached[0] as Property, asked],
        timerMayFire,
        within: bounded(1, 1),
      };
    },
    expected: [{ nodes: 3, distinct: 25_270, depth: 25 }],
  },
  {
    name: 'leave',
    about: 'A member leaves while others suspect it.',
    nodes: { default: 2, min: 2, max: 2 },
    configure: (nodes) => {
      const given = group(memberNames(nodes), nodes);
      return {
        ...given,
        properties: [
          ...given.properties,
          sometimes(
            'A member is known to have left',
            'In some run, a member learns that another has left.',
            '§4.1',
            (all) => holds(all, 'left'),
          ),
        ],
        requests: [{ to: 'swim@n1', event: { type: 'member.leave' } }],
        timerMayFire,
        within: bounded(2, 0),
      };
    },
    expected: [{ nodes: 2, distinct: 12_193, depth: 18 }],
  },
  {
    name: 'completeness',
    about: 'A member does not exist. On every fair path, each member that probes it finally considers it dead.',
    nodes: { default: 2, min: 2, max: 2 },
    configure: (nodes) => ({
      ...group(memberNames(nodes), nodes - 1),
      properties: [
        ...swimProperties,
        {
          name: 'Strong Completeness',
          about: 'A member that never answers is declared dead in the end.',
          source: '§3.1: every failure is detected by every member that does not fail',
          kind: 'eventually' as const,
          holds: (all: readonly NodeView[]) => holds(views(all), 'dead'),
        },
      ],
      timerMayFire,
      ordered: ['sequence'],
    }),
    expected: [{ nodes: 2, distinct: 8, depth: 5 }],
  },
];
