import type { Member } from '@synod/protocol';
import type { CheckFaults, Model } from '@synod/protocol/internal/verify';
import type { ScriptStep } from '../../_shared/store/client.ts';
import { addressesOnNodes, isNamedTimer, readStep, scriptedClients, writeStep } from '../../_shared/store/world.ts';
import type { ServerSettings } from '../context.ts';
import { failOverProperty, freshReads, latestView, nothingLost, sameData } from './properties.ts';

/** Servers on n1, n2 and so on, and the view service on the node v. */
export function primaryBackupMembers(nodes: number, settings: Partial<ServerSettings>): readonly Member[] {
  const servers = addressesOnNodes('store', nodes);
  const viewService = 'views@v' as const;
  return [
    ...servers.map((address) => ({ address, role: 'server', input: { servers, viewService, ...settings } })),
    { address: viewService, role: 'viewService', input: { servers } },
  ];
}

interface ModelSetup {
  readonly settings?: Partial<ServerSettings>;
  readonly script?: readonly ScriptStep[];
  readonly faults?: CheckFaults;
  /** The last view that is explored. */
  readonly views: number;
  /** Whether servers ping and retransmit whenever no message is in flight. If false, no server can rejoin a view. */
  readonly ticks?: boolean;
}

/** The view service may declare any server dead at any time, rightly or not. */
const modelConfiguration =
  ({
    settings = {},
    script = [writeStep('store@n1', 'x', 1)],
    faults = {},
    views,
    ticks = false,
  }: ModelSetup): Model['configure'] =>
  (nodes) => ({
    members: [...primaryBackupMembers(nodes, settings), ...scriptedClients(script)],
    faults,
    network: { order: 'fifo' },
    timerMayFire: (timer, _, { inFlight }) =>
      timer.id === 'tick' ? ticks && inFlight.length === 0 : !isNamedTimer(timer, 'patience'),
    within: (all) => latestView(all).number <= views,
    properties: [nothingLost, sameData, failOverProperty, ...(script.length > 1 ? [freshReads] : [])],
  });

const nodes = { default: 2, min: 2, max: 3 };

export const models: readonly Model[] = [
  {
    name: 'synchronous',
    about: 'A client writes. One node may crash, and the view service v may change the view once, at any time.',
    nodes,
    configure: modelConfiguration({ views: 2, faults: { crashes: 1 } }),
    expected: [
      { nodes: 2, distinct: 3_794, depth: 16 },
      { nodes: 3, distinct: 158_388, depth: 27 },
    ],
  },
  {
    name: 'asynchronous',
    about: 'The primary answers a write at once, so a change of view may lose an acknowledged write.',
    nodes,
    configure: modelConfiguration({ views: 2, faults: { crashes: 1 }, settings: { mode: 'asynchronous' } }),
    expected: [{ nodes: 2, distinct: 5_243, depth: 16, violates: ['Nothing Acknowledged Is Lost'] }],
  },
  {
    name: 'former-primary',
    about: 'A client writes at the second server and reads at the first, which may not know that it was replaced.',
    nodes,
    configure: modelConfiguration({ views: 2, script: [writeStep('store@n2', 'x', 1), readStep('store@n1', 'x')] }),
    expected: [
      { nodes: 2, distinct: 774, depth: 19 },
      { nodes: 3, distinct: 15_246, depth: 30 },
    ],
  },
  {
    name: 'catch-up',
    about:
      'A client writes. In up to four views, servers drop out, come back, catch up by log or state, and take over.',
    nodes,
    configure: modelConfiguration({ views: 4, ticks: true }),
    expected: [{ nodes: 2, distinct: 38_889, depth: 38 }],
  },
];
