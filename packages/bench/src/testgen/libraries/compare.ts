import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { median } from 'simple-statistics';
import { markdownTable } from '../../kv/report.ts';
import { LIBRARIES } from './libraries.ts';

/** The CPU milliseconds for 5,000 passing steps. */
interface StepCosts {
  readonly library: string;
  readonly synod: number;
  /** With fast-check, and the machine as its model. */
  readonly machine: number;
  /** With fast-check, and a plain function as its model. */
  readonly plain: number;
}

/** Measures each tool in a new process for each seed, and takes the medians. */
export function compareStepCosts(seeds: number): StepCosts[] {
  const script = [...process.execArgv, fileURLToPath(new URL('measure.js', import.meta.url))];
  const once = (...args: string[]) =>
    Number(execFileSync(process.execPath, [...script, ...args], { encoding: 'utf8' }));
  return Object.keys(LIBRARIES).map((library) => {
    const ms = (tool: string) => median(Array.from({ length: seeds }, (_, at) => once(library, tool, String(at + 1))));
    return { library, synod: ms('synod'), machine: ms('machine'), plain: ms('plain') };
  });
}

export const describeStepCosts = (rows: readonly StepCosts[]): string =>
  markdownTable(
    ['CPU ms for 5,000 steps', 'Synod', 'fast-check with the machine', 'ratio', 'with a plain function', 'ratio'],
    rows.map(({ library, synod, machine, plain }) => [
      library,
      synod.toFixed(0),
      ...[machine, plain].flatMap((ms) => [ms.toFixed(0), (synod / ms).toFixed(1)]),
    ]),
  );
