import { inRole, type NodeView, type Property } from '@synod/protocol';
import type { Model } from '@synod/protocol/internal/verify';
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

export const NO_SECOND_CLUSTER = 'No Second Cluster';
export const WHOLE_TABLE = 'Admitted With A Table';
export const ADMITTED_BY_MEMBER = 'Admitted By A Member';

const hasJoined = ({ value }: NodeView): boolean => typeof value === 'object';

const joiner = (node: string, given: Partial<SwimInput>) => ({
  address: `swim@${node}` as const,
  role: 'member',
  input: { pushPullMs: 0, ...given },
});

/** Only the node `repeats` asks to join a second time. Members send at most `probes` pings, which never time out. */
const joining = (repeats: string, probes: number) => ({
  ignored: ['random', 'phase', 'drawn', 'swaps'],
  timerMayFire: ({ actor, id }: { readonly actor: string; readonly id: string }, nodes: readonly NodeView[]) => {
    const { node, asks = 0, sequence = 0 } = views(nodes).find((each) => each.actor === actor)?.context ?? {};
    return id.includes('joinTimeout') ? node === repeats && asks < 2 : id.includes('settling') && sequence < probes;
  },
});

const allJoin = sometimes('All join', 'In some run, all nodes become members.', 'memberlist', (nodes) =>
  nodes.every(hasJoined),
);

const admission: readonly Property<SwimContext>[] = [
  {
    name: NO_SECOND_CLUSTER,
    about: 'A cluster begins with two of the seeds: no node is a member before that.',
    source: 'Akka: a node that has not joined answers no join request',
    kind: 'always',
    holds: (nodes) =>
      nodes.filter(hasJoined).every(({ context }) => ['n1', 'n2'].every((seed) => context.members.has(seed))),
  },
  {
    name: ADMITTED_BY_MEMBER,
    about: 'A node that has left takes in no new member.',
    source: 'Akka: a node that is leaving answers no join request',
    kind: 'step',
    holds: (before: NodeView<SwimContext>, after: NodeView<SwimContext>) =>
      before.value !== 'leaving' || before.context.members.has('n3') || !after.context.members.has('n3'),
  },
];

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
    name: 'founding',
    about: 'Two seeds and a third node start in any order, and one seed may leave again. The third node asks twice.',
    nodes: { default: 3, min: 3, max: 3 },
    configure: (nodes) => ({
      ...joining('n3', 0),
      members: memberNames(nodes).map((node) => joiner(node, { seeds: node === 'n3' ? ['n1'] : ['n1', 'n2'] })),
      properties: [...swimProperties, ...admission, allJoin] as Property[],
      requests: [{ to: 'swim@n1', event: { type: 'member.leave' } }],
      requestMayCome: ({ to }, all) => all.some((each) => each.actor === to && hasJoined(each)),
    }),
    expected: [{ nodes: 3, distinct: 1_392, depth: 14 }],
  },
  {
    name: 'return',
    about:
      'A member restarts with its disk at another URL. Its seed is down, so it joins through a member that probes it.',
    nodes: { default: 3, min: 3, max: 3 },
    configure: (nodes) => {
      const { members, order } = initialMembers(memberNames(nodes));
      const at = (node: string, url: string) => ({ status: 'alive', node, incarnation: 0, metadata: { url } }) as const;
      const known = { order, members: members.set('n1', at('n1', 'ws://old')) };
      const returned = { seeds: ['n3'], recovered: { incarnation: 0 }, metadata: { url: 'ws://new' } };
      const whole: Property<SwimContext> = {
        name: WHOLE_TABLE,
        about: 'A node becomes a member only with the whole table of a member.',
        source: 'memberlist: a join is an exchange of tables',
        kind: 'always',
        holds: (all) => all.filter(hasJoined).every(({ context }) => context.members.size === nodes),
      };
      const replaced = sometimes(
        'A member is replaced at once',
        'In some run, a member is listed at its new URL before its death can be declared.',
        'memberlist: a higher incarnation overrides the address',
        (all) =>
          all.some(({ node, context }) => node === 'n2' && context.members.get('n1')?.metadata.url === 'ws://new'),
      );
      return {
        ...joining('n1', 1),
        members: [joiner('n1', returned), joiner('n2', known)],
        properties: [...swimProperties, whole, replaced] as Property[],
        // This gives n2 news about n3, which its probe carries.
        requests: [{ to: 'swim@n2', event: { type: 'member.suspect', nodes: ['n3'] } as { type: string } }],
      };
    },
    expected: [{ nodes: 3, distinct: 40, depth: 8 }],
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
