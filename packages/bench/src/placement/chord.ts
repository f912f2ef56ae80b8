import { specification } from '@synod/machines/chord';
import { identifierOf, type KeyFound } from '@synod/machines/internal/chord';
import { type Address, address, assert, nodeOf, upTo } from '@synod/protocol';
import { simulate } from '@synod/simulator';
import { mean, quantile } from 'simple-statistics';
import { formatBenchTable, formatNumber } from '../membership/table.ts';
import type { PlacementBenchOptions } from './part.ts';

// Lookups of the machine `chord` in the simulator. All nodes are founders, so the ring starts stable.

interface Trial {
  readonly seed: number;
  readonly nodes: number;
  readonly listLength: number;
  readonly lookups: number;
  /** The fraction of the nodes that crash at once, before the lookups. */
  readonly failed: number;
}

/** A stabilization interval longer than any run, so that the ring is never repaired. */
const NEVER_MS = 1e9;

/** The answers that name the first live node at or after their key. */
function rightAnswers({ seed, nodes, listLength, lookups, failed }: Trial): KeyFound[] {
  const founders = Object.freeze(upTo(nodes).map((node) => address('chord', `s${seed}n${node}`)));
  // Ring positions are hashes of the names, so the first founders are a random sample of the ring.
  const dead = founders.slice(0, Math.round(failed * nodes));
  const live = founders.slice(dead.length);
  const input = { founders, listLength, stabilizeMs: NEVER_MS };
  const configuration = {
    members: founders.map((self) => ({ address: self, role: 'node', input })),
    requests: upTo(lookups).map((index) => ({
      to: live[index % live.length] as Address,
      event: { type: 'chord.lookup', key: `key-${seed}-${index}` },
      atMs: 1_000 + index,
    })),
    properties: [],
  };
  const found: KeyFound[] = [];
  const simulations = specification.simulations.map((each) => ({
    ...each,
    nodes: { default: nodes, min: nodes, max: nodes },
    configure: () => configuration,
  }));
  const { violations } = simulate(
    { ...specification, simulations },
    {
      seed,
      seconds: 120,
      coverage: false,
      schedule: dead.length > 0 ? [{ kind: 'crash', atMs: 500, forMs: NEVER_MS, nodes: dead.map(nodeOf) }] : [],
      onEmit: (_, event) => {
        if (event.type === 'found') found.push(event as KeyFound);
      },
    },
  );
  assert(violations.length === 0, 'the run ends without a violation');
  const ring = live.map((node) => identifierOf(node)).sort();
  const successorOf = (key: string) => ring.find((id) => id >= key) ?? ring[0];
  return found.filter(({ key, owner }) => identifierOf(owner) === successorOf(identifierOf(key)));
}

const spread = (values: number[]) => ({ mean: mean(values), p1: quantile(values, 0.01), p99: quantile(values, 0.99) });
const told = ({ mean: usual, p1, p99 }: ReturnType<typeof spread>) =>
  `${usual.toFixed(2)} (${Math.round(p1)}, ${Math.round(p99)})`;

function measure(trial: Trial) {
  const answers = rightAnswers(trial);
  return {
    hops: spread(answers.map(({ path }) => path.length)),
    timeouts: spread(answers.map(({ silent }) => silent.length)),
    lost: trial.lookups - answers.length,
  };
}

/** Path lengths using only fingers, compared with ½·log₂N. */
export function measureChordPaths({ seed, quick, progress }: PlacementBenchOptions) {
  const lookups = quick ? 300 : 5_000;
  const figures = upTo(quick ? 7 : 14)
    .slice(3)
    .map((power) => {
      const nodes = 2 ** power;
      progress(`chord-paths: ${nodes} nodes`);
      const { hops, lost } = measure({ seed, nodes, listLength: 1, lookups, failed: 0 });
      return { nodes, hops, expected: power / 2, lost };
    });
  const rows = figures.map(({ nodes, hops, expected, lost }) => [
    `${nodes}`,
    told(hops),
    formatNumber(expected),
    `${lost}`,
  ]);
  const title = `Chord by fingers alone: mean (1st, 99th percentile) of ${lookups} lookups`;
  return { figures, text: `${title}\n${formatBenchTable(['nodes', 'hops', '½·log₂N', 'lost'], rows)}` };
}

/** Measures lookup path lengths after up to half of the nodes have crashed simultaneously. */
export function measureChordFailures({ seed, quick, progress }: PlacementBenchOptions) {
  const lookups = quick ? 500 : 10_000;
  const figures = (quick ? [0, 0.5] : [0, 0.1, 0.2, 0.3, 0.4, 0.5]).map((failed) => {
    progress(`chord-failures: ${failed} of the nodes`);
    return { failed, ...measure({ seed, nodes: 1_000, listLength: 20, lookups, failed }) };
  });
  const rows = figures.map(({ failed, hops, timeouts, lost }) => [`${failed}`, told(hops), told(timeouts), `${lost}`]);
  const title = `Chord with 1000 nodes (½·log₂N = 4.98) and 20 successors: mean (1st, 99th percentile) of ${lookups} lookups`;
  return { figures, text: `${title}\n${formatBenchTable(['failed', 'hops', 'timeouts', 'lost'], rows)}` };
}
