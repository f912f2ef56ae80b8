import type { Protocol } from '@synod/protocol';
import { createEngine, type Engine } from '@synod/statechart';
import { checkOptions } from '@synod/statechart/internal';
import type { EventObject } from 'xstate';
import type { AntiEntropySettings, ReplicaContext } from '../context.ts';
import { replicaProtocol, rumorProtocol } from '../protocol.ts';
import type { RumorContext, RumorSettings } from '../rumor-context.ts';
import { SynchronousSites, siteAddresses } from './cycles.ts';

// --- Rumours (Demers et al., tables 1 to 3) ------------------------------------------------------------------------

/** The engine that runs the machines: XState's interpreter by default, or a compiled machine, which is faster. */
export type EngineOf = (protocol: Protocol) => Engine;
const interpreted: EngineOf = ({ machine }) => createEngine(machine);

export interface EpidemicOptions extends Partial<RumorSettings> {
  readonly sites: number;
  readonly seed: number;
  readonly engineOf?: EngineOf;
}

/** The measures of §1.4. */
export interface EpidemicResult {
  /** The fraction of sites that never receive the update. */
  readonly residue: number;
  /** Updates sent for each site. */
  readonly traffic: number;
  /** The mean and the maximum number of cycles until a site receives the update. */
  readonly averageDelay: number;
  readonly lastDelay: number;
}

/** An epidemic that lasts this many cycles indicates a bug. */
const MAX_CYCLES = 10_000;

/** Spreads one update from one site until no site is infectious. */
export function epidemic(options: EpidemicOptions): EpidemicResult {
  checkOptions('epidemic', options, 'sites seed engineOf cycleMs exchange k removal response');
  const { sites, seed, engineOf = interpreted, ...settings } = options;
  const addresses = siteAddresses('rumor', sites);
  const cycles = new SynchronousSites<RumorContext>(engineOf(rumorProtocol), addresses, seed, settings);
  const heard: number[] = [];
  let infected = 0;
  let now = 0;
  cycles.onEmit = ({ type }) => {
    if (type === 'rumorHeard') heard.push(now);
    infected += type === 'rumorHeard' ? 1 : -1;
  };
  cycles.take(0, { type: 'rumor.start', update: 'x' } as EventObject);
  for (now = 1; infected > 0 && now < MAX_CYCLES; now++) cycles.cycle();
  return {
    residue: 1 - heard.length / sites,
    traffic: (cycles.sent.Rumor ?? 0) / sites,
    averageDelay: heard.reduce((sum, cycle) => sum + cycle, 0) / heard.length,
    lastDelay: Math.max(...heard),
  };
}

// --- Anti-entropy --------------------------------------------------------------------------------------------------

export interface ConvergenceOptions extends Partial<AntiEntropySettings> {
  readonly sites: number;
  readonly seed: number;
  readonly engineOf?: EngineOf;
}

export interface ConvergenceResult {
  /**
   * `hops` counts the message delays until the immediate update was no longer forwarded. `reached` is the fraction of
   * sites that had the fact by then.
   */
  readonly hops: number;
  readonly reached: number;
  /** The number of further exchange cycles until every site has the fact. */
  readonly cycles: number;
  /** Messages per site and cycle, and messages for the immediate update. */
  readonly messagesEach: number;
  readonly updatesEach: number;
}

/** Writes one fact at one site, and runs until all sites have it. */
export function convergence({
  sites,
  seed,
  engineOf = interpreted,
  ...settings
}: ConvergenceOptions): ConvergenceResult {
  const world = new SynchronousSites<ReplicaContext>(
    engineOf(replicaProtocol),
    siteAddresses('gossip', sites),
    seed,
    settings,
  );
  let reached = 0;
  world.onEmit = ({ type }) => {
    if (type === 'factChanged') reached++;
  };
  world.take(0, { type: 'gossip.put', key: 'k', value: 'v' } as EventObject);
  let hops = 0;
  while (world.deliver()) hops++;
  const updates = world.count;
  const first = reached / sites;
  let cycles = 0;
  for (; reached < sites && cycles < MAX_CYCLES; cycles++) world.cycle();
  return {
    hops,
    reached: first,
    cycles,
    messagesEach: cycles === 0 ? 0 : (world.count - updates) / sites / cycles,
    updatesEach: updates / sites,
  };
}
