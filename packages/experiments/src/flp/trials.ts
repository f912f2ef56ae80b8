import { specification } from '@synod/machines/ben-or';
import {
  type BenOrEmitted,
  type Coin,
  consensusCluster,
  safety,
  splitInitialValues,
} from '@synod/machines/internal/ben-or';
import { assert, defineSpecification, upTo } from '@synod/protocol';
import { type SimulateOptions, simulate } from '@synod/simulator';
import type { Output } from '@synod/terminal/output';
import { createProgressBar } from '@synod/terminal/progress';

interface Setting {
  readonly coin: Coin;
  readonly network: 'ring' | 'random';
  readonly nodes: number;
  /** How many processes are down from the start. */
  readonly crashed: number;
}

/** The simulated runs of one setting. The processes start with conflicting values. */
export interface Trial extends Setting {
  readonly runs: number;
  /** For each run in which all processes that are up decided: the round of the first decision. */
  readonly rounds: readonly number[];
}

export interface TrialOptions {
  readonly runs: number;
  readonly seed: number;
}

const SETTINGS: readonly Setting[] = [
  { coin: 'zero', network: 'ring', nodes: 3, crashed: 0 },
  { coin: 'zero', network: 'ring', nodes: 3, crashed: 1 },
  { coin: 'zero', network: 'random', nodes: 3, crashed: 0 },
  { coin: 'random', network: 'ring', nodes: 3, crashed: 0 },
  { coin: 'random', network: 'random', nodes: 3, crashed: 0 },
  { coin: 'random', network: 'random', nodes: 3, crashed: 1 },
  { coin: 'random', network: 'random', nodes: 5, crashed: 2 },
  { coin: 'random', network: 'random', nodes: 7, crashed: 3 },
];

/** On the ring a round takes 20 ms, so this is time for 1,000 rounds. */
export const TRIAL_SECONDS = 20;

const exactly = (ms: number) => ({ minMs: ms, maxMs: ms });

const NETWORKS = {
  /** Each process receives its ring predecessor's message before any other. */
  ring: {
    latency: exactly(15),
    links: upTo(3).map((node) => ({ from: `n${node}`, to: `n${(node % 3) + 1}`, latency: exactly(10) })),
  },
  random: { latency: { minMs: 1, maxMs: 20 } },
} as const;

export function runTrials({ runs, seed }: TrialOptions, output: Output): readonly Trial[] {
  const progress = createProgressBar(output, SETTINGS.length, 'settings');
  const trials = SETTINGS.map((setting, done) => {
    // If neither coin nor network is random, all seeds give the same run.
    const count = setting.coin === 'zero' && setting.network === 'ring' ? 1 : runs;
    const run = runnerOf(setting);
    const rounds = upTo(count).flatMap((number) => {
      progress.update(done, `run ${number} of ${count}`);
      return run(seed + number - 1) ?? [];
    });
    return { ...setting, runs: count, rounds };
  });
  progress.stop();
  return trials;
}

/** A function from a seed to the round of the first decision; undefined unless all processes that are up decide. */
function runnerOf({ coin, network, nodes, crashed }: Setting): (seed: number) => number | undefined {
  const { members, requests } = consensusCluster(splitInitialValues(nodes), coin);
  const configure = () => ({ members, requests: requests.map((each) => ({ ...each, atMs: 1 })), properties: safety });
  const { name, roles } = specification;
  const once = defineSpecification({ name, roles, simulations: [{ name: 'once', configure }] });
  const options: SimulateOptions = {
    seconds: TRIAL_SECONDS,
    network: NETWORKS[network],
    disk: { syncMs: [0, 0] },
    coverage: false,
    schedule: upTo(crashed).map((each) => ({
      kind: 'crash',
      atMs: 0,
      forMs: TRIAL_SECONDS * 1_000,
      nodes: [`n${nodes + 1 - each}`],
    })),
  };
  return (seed) => {
    const rounds: number[] = [];
    const onEmit = (_: string, event: object) => rounds.push((event as BenOrEmitted).round);
    const [violation] = simulate(once, { ...options, seed, onEmit }).violations;
    assert(violation === undefined, `seed ${seed}: ${violation?.message}`);
    return rounds.length === nodes - crashed ? rounds[0] : undefined;
  };
}
