import { address, type CheckConfiguration, inRole, type Member, type NodeView, type Property } from '@synod/protocol';
import type { NetworkView } from '@synod/protocol/internal/define';
import type { ExternalRequest, Model } from '@synod/protocol/internal/verify';
import { matchesState } from 'xstate';
import type { ServiceContext } from '../service.ts';
import { HOUR_MS, LIFETIME_MS } from '../settings.ts';
import type { IntruderInput } from './intruder.ts';
import {
  acceptancesOf,
  authenticationCompletes,
  authenticity,
  secrecy,
  servesIntruder,
  trustsIntruder,
} from './properties.ts';
import {
  AS_ADDRESS,
  authenticateRequest,
  clientAddress,
  clientMember,
  kdcMembers,
  loginRequest,
  MALLORY,
  modelKeyFor,
  modelKeysFor,
  modelRequest,
  renewRequest,
  serviceAddress,
  serviceMember,
  TGS_ADDRESS,
} from './realm.ts';

const INTRUDER = address('intruder', 'network');

/** A time at which all tickets have expired. */
const LATER = LIFETIME_MS + HOUR_MS;

interface ModelSetup {
  readonly requests: readonly ExternalRequest[];
  readonly forgeries: number;
  readonly properties: readonly Property[];
  /** The honest services. All have the key of the first. Default: `files`. */
  readonly services?: readonly string[];
  /** Whether the intruder is registered as a service too. */
  readonly isService?: boolean;
  readonly times?: readonly number[];
  /** The maximum number of service crashes. */
  readonly crashes?: number;
}

function membersOf({ forgeries, services = ['files'], isService, times = [0] }: ModelSetup): readonly Member[] {
  const key = modelKeyFor(services[0] as string);
  const keys = {
    ...Object.fromEntries(services.map((sname) => [sname, key])),
    ...modelKeysFor(isService ? [MALLORY] : []),
  };
  const cnames = ['alice', MALLORY];
  const client = [clientAddress('alice')];
  const input: Omit<IntruderInput, 'self' | 'seed'> = {
    keys: [modelKeyFor(MALLORY)],
    vocabulary: { cnames, snames: Object.keys(keys), times },
    receivers: {
      ...{ KRB_AS_REQ: [AS_ADDRESS], KRB_TGS_REQ: [TGS_ADDRESS], KRB_AP_REQ: services.map(serviceAddress) },
      ...{ KRB_AS_REP: client, KRB_TGS_REP: client, KRB_AP_REP: client },
    },
    forgeries,
  };
  const stable = [
    { address: INTRUDER, role: 'intruder', input },
    clientMember('alice', { authenticationServer: INTRUDER, ticketGrantingServer: INTRUDER }),
    ...kdcMembers(modelKeysFor(cnames), keys),
  ];
  return [
    ...stable.map((member) => ({ ...member, stable: true })),
    ...services.map((sname) => serviceMember(sname, key)),
  ];
}

/**
 * Whether the network is empty and the intruder is idle. Processing one message at a time excludes no event order,
 * because the intruder receives each message at once and can delay it arbitrarily.
 */
const isQuiet = ([intruder]: readonly NodeView[], { inFlight }: NetworkView): boolean =>
  inFlight.length === 0 && intruder?.value === 'listening';

/**
 * Whether the model allows this request now. Only the services' clocks advance to `LATER`. By then Alice's exchanges
 * have ended, and she starts no more.
 */
function fits({ event: { type } }: ExternalRequest, nodes: readonly NodeView[]): boolean {
  const isLater = inRole<ServiceContext>(nodes, 'service').every(({ context }) => context.offsetMs === LATER);
  // A key that becomes known while its ticket is valid breaks any protocol.
  if (type === 'intruder.compromise') return isLater;
  return (
    !isLater && matchesState(type === 'kerberos.login' ? 'loggedOut' : 'loggedIn.idle', (nodes[1] as NodeView).value)
  );
}

const configurationOf = (world: ModelSetup): CheckConfiguration => ({
  members: membersOf(world),
  requests: world.requests,
  properties: world.properties,
  faults: { crashes: world.crashes ?? 0 },
  requestMayCome: (asked, nodes, network) => isQuiet(nodes, network) && fits(asked, nodes),
  timerMayFire: ({ id }, nodes, network) => id.startsWith('move.') || isQuiet(nodes, network),
  // Only a mutant exceeds this bound, by accepting the same authenticator indefinitely.
  within: (nodes) => acceptancesOf(nodes).length <= world.requests.length + world.forgeries,
});

function model(name: string, about: string, [distinct, depth]: [number, number], world: ModelSetup): Model {
  const nodes = 3 + (world.services?.length ?? 1);
  const configure = () => configurationOf(world);
  return {
    name,
    about,
    nodes: { default: nodes, min: nodes, max: nodes },
    configure,
    expected: [{ nodes, distinct, depth }],
  };
}

const logIn = loginRequest('alice');
const use = (sname: string): ExternalRequest => authenticateRequest('alice', sname, INTRUDER);
const safety = [secrecy, ...authenticity];

export const models: readonly Model[] = [
  model(
    'intruder',
    'Alice logs in and uses a service. The intruder replays at will, and composes one message.',
    [1_178, 34],
    {
      requests: [logIn, use('files')],
      forgeries: 1,
      properties: [...safety, authenticationCompletes],
    },
  ),
  model(
    'insider',
    'The intruder composes three messages, which is enough to use a service. Alice does nothing.',
    [236, 15],
    {
      requests: [],
      forgeries: 3,
      properties: [...safety, servesIntruder],
    },
  ),
  model(
    'replay',
    'Alice may use a service twice, and it may crash. The network is an intruder, which may replay any message.',
    [2_012, 41],
    {
      requests: [logIn, use('files'), use('files')],
      forgeries: 0,
      crashes: 1,
      properties: [...safety, authenticationCompletes],
    },
  ),
  model(
    'two-services',
    'Alice uses two services that have one key. The intruder replays at will, to either.',
    [1_447, 47],
    {
      requests: [logIn, use('files'), use('mail')],
      services: ['files', 'mail'],
      forgeries: 0,
      properties: [...safety, authenticationCompletes],
    },
  ),
  model(
    'old-key',
    'Once a ticket has expired, the intruder learns its session key, and composes one message.',
    [3_790, 36],
    {
      requests: [
        ...[logIn, use('files')],
        modelRequest(serviceAddress('files'), 'kerberos.clock', { offsetMs: LATER }),
        modelRequest(INTRUDER, 'intruder.compromise', { key: modelKeyFor('files') }),
      ],
      times: [0, LATER],
      forgeries: 1,
      properties: [...authenticity, authenticationCompletes],
    },
  ),
  model(
    'rogue-service',
    'Alice uses an honest service and that of the intruder, which composes one message.',
    [13_047, 45],
    {
      requests: [logIn, use(MALLORY), use('files')],
      isService: true,
      forgeries: 1,
      properties: [...safety, authenticationCompletes, trustsIntruder],
    },
  ),
  model(
    'renewal',
    'Alice renews her ticket before or after she uses a service. The intruder replays at will.',
    [662, 39],
    {
      requests: [logIn, renewRequest('alice'), use('files')],
      forgeries: 0,
      properties: [...safety, authenticationCompletes],
    },
  ),
  model(
    'two-users',
    'Alice logs in and uses a service. The intruder composes three messages, and so can use it too.',
    [37_100, 42],
    {
      requests: [logIn, use('files')],
      forgeries: 3,
      properties: [...safety, authenticationCompletes, servesIntruder],
    },
  ),
];
