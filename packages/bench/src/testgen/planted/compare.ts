import {
  ADAPTER_COVERAGE,
  type Adapter,
  createPayloads,
  explore,
  generateTests,
  loadTypes,
  play,
} from '@synod/testgen';
import { StepFailed } from '@synod/testgen/internal';
import { median } from 'simple-statistics';
import { markdownTable } from '../../kv/report.ts';
import { testWithFastCheck } from './fast-check.ts';
import { type PlantedSystem, systems } from './systems.ts';
import { testWithXStateGraph } from './xstate-graph.ts';

type Attempt = (adapter: Adapter) => Promise<{ found: boolean; requests: number }>;

/** The result of one tool on one system with one seed. */
export interface PlantedBugsRow {
  readonly tool: string;
  readonly system: string;
  readonly seed: number;
  /** For each bug that was found, the number of requests until then. */
  readonly found: Record<string, number>;
  readonly missed: string[];
  readonly falseAlarm: boolean;
  /** The number of requests to the correct system. */
  readonly requests: number;
}

/** Synod's two ways to test a system, with their defaults and with no values but the model's types. */
async function synodTools({ machine, modelFile, exportName }: PlantedSystem, seed: number) {
  const payloads = createPayloads(machine, { seed, types: await loadTypes(`${modelFile}#${exportName}`, machine) });
  const { tests } = generateTests(machine, { coverage: ADAPTER_COVERAGE, payloads, seed });
  const property: Attempt = async (adapter) => {
    // Stop before shrinking, as the other tools do.
    const stop = new AbortController();
    const control = { signal: stop.signal, onProgress: ({ broken }: { broken: number }) => broken > 0 && stop.abort() };
    const { failure, runs, steps } = await explore(machine, { adapter, payloads, seed }, control);
    return { found: failure !== undefined, requests: runs + steps };
  };
  const generated: Attempt = async (adapter) => {
    let requests = 0;
    try {
      for (const test of tests) await play(adapter, test, { onPassed: () => requests++ });
      return { found: false, requests };
    } catch (error) {
      if (!(error instanceof StepFailed)) throw error;
      return { found: true, requests: requests + 1 };
    }
  };
  return { property, generated };
}

/** Runs each tool on each bug and the correct systems. The peers may make as many requests as `synod property` does. */
export async function comparePlantedBugs(seeds: number, progress: (text: string) => void): Promise<PlantedBugsRow[]> {
  const rows: PlantedBugsRow[] = [];
  for (let seed = 1; seed <= seeds; seed++)
    for (const system of systems) {
      const measure = async (tool: string, attempt: Attempt): Promise<PlantedBugsRow> => {
        const { found: falseAlarm, requests } = await attempt(system.createAdapter());
        const row: PlantedBugsRow = { tool, system: system.name, seed, found: {}, missed: [], falseAlarm, requests };
        for (const { name } of system.bugs) {
          const result = await attempt(system.createAdapter(name));
          if (result.found) row.found[name] = result.requests;
          else row.missed.push(name);
        }
        progress(`${system.name}, seed ${seed}: ${tool} missed ${row.missed.length} of ${system.bugs.length} bugs`);
        rows.push(row);
        return row;
      };
      const { property, generated } = await synodTools(system, seed);
      const { requests } = await measure('synod property --adapter', property);
      await measure('synod generate --adapter', generated);
      await measure("fast-check's commands", (adapter) => testWithFastCheck(system, adapter, { requests, seed }));
      await measure('xstate/graph', (adapter) => testWithXStateGraph(system, adapter, { requests, seed }));
    }
  return rows;
}

/** Formats one line for each tool. Counts are sums over the systems and means over the seeds. */
export function describePlantedBugs(rows: readonly PlantedBugsRow[]): string {
  const seeds = new Set(rows.map(({ seed }) => seed)).size;
  const mean = (sum: number, digits = 1) => (sum / seeds).toLocaleString('en', { maximumFractionDigits: digits });
  const bugs = systems.flatMap((system) => system.bugs).length;
  return markdownTable(
    [
      'tool',
      `bugs found of ${bugs}`,
      'within 500 requests',
      'median requests to a bug',
      'requests in all',
      'false alarms',
    ],
    [...new Set(rows.map(({ tool }) => tool))].map((tool) => {
      const own = rows.filter((row) => row.tool === tool);
      const found = own.flatMap((row) => Object.values(row.found));
      return [
        tool,
        mean(found.length),
        mean(found.filter((requests) => requests <= 500).length),
        found.length > 0 ? median(found).toFixed(0) : '–',
        mean(
          own.reduce((sum, { requests }) => sum + requests, 0),
          0,
        ),
        String(own.filter(({ falseAlarm }) => falseAlarm).length),
      ];
    }),
  );
}
