import { assert, type Membership } from '@synod/protocol';
import { isName } from '@synod/protocol/internal/define';
import { checkNodeOptions } from '@synod/protocol/internal/host';
import { type GossipOptions, gossipRecipe } from '../gossip/index.ts';
import { GOSSIP_OPTIONS } from '../gossip/recipe.ts';
import { DEFAULT_PERIOD_MS, type SwimSettings } from './context.ts';
import { swimProtocol } from './protocol.ts';

/** The options of `swim`. */
export interface SwimOptions extends Partial<Omit<SwimSettings, 'lifeguard'>> {
  /**
   * Nodes through which this one joins, tried in this order: names that the transport knows, or names with their URLs.
   * The node ignores itself in the list. Without other seeds, it starts a new cluster.
   */
  readonly seeds?: readonly (string | { readonly node: string; readonly url: string })[];
  /** Lifeguard's extensions. Default: all enabled. */
  readonly lifeguard?: boolean | Partial<SwimSettings['lifeguard']>;
  /** Options of the gossip protocol, which spreads facts between nodes. */
  readonly gossip?: GossipOptions;
}

const OPTIONS = `seeds gossip lifeguard confirmations indirect joinTimeoutMs leaveMs periodMs
  pingTimeoutMs pushPullMs retentionMs retransmit suspicionMaxMs suspicionMinMs updatesPerMessage`;
const WITHIN = { gossip: GOSSIP_OPTIONS, lifeguard: 'buddy health suspicion' } as const;

/**
 * Creates the membership option of `createSystem` with SWIM.
 * @throws AssertionError when a seed is not a valid node name.
 */
export function swim(options: SwimOptions = {}): Membership {
  checkNodeOptions('swim', options, OPTIONS, { within: WITHIN });
  const { seeds = [], gossip, ...settings } = options;
  for (const seed of seeds) if (typeof seed !== 'string') checkNodeOptions('A seed', seed, 'node url');
  const names = seeds.map((seed) => (typeof seed === 'string' ? seed : seed.node));
  for (const name of names) assert(isName(name), `"${name}" names no node`);
  const { periodMs = DEFAULT_PERIOD_MS, pushPullMs = Number.POSITIVE_INFINITY } = settings;
  // The host searches for dead members by calls, so the table keeps them only until the news has spread.
  const { retentionMs = 600 * Math.max(periodMs, DEFAULT_PERIOD_MS) } = settings;
  // A death ends sessions and watches, so a member outlasts a pause of ten periods unless the app has set a time.
  const hasOwnTime = (settings.suspicionMinMs ?? settings.suspicionMaxMs ?? null) !== null;
  const patience = hasOwnTime ? {} : { suspicionMinMs: 12 * periodMs, suspicionMaxMs: 24 * periodMs };
  return {
    member: {
      name: 'swim',
      protocol: swimProtocol,
      input: ({ cluster, metadata, confirmsDeaths }) => ({
        ...settings,
        ...(confirmsDeaths ? {} : patience),
        retentionMs,
        seeds: names,
        cluster,
        metadata,
      }),
    },
    gossip: gossipRecipe(gossip),
    seedUrls: Object.fromEntries(seeds.flatMap((seed) => (typeof seed === 'string' ? [] : [[seed.node, seed.url]]))),
    calls: {
      seeds: names,
      periodMs,
      suspicionMs: settings.suspicionMinMs ?? 4 * periodMs,
      reconnectMs: Math.min(5 * periodMs, pushPullMs),
    },
  };
}
