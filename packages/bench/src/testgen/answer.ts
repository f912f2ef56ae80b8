import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { median } from 'simple-statistics';
import { fileOfExample } from './machine.ts';

const COMMAND = fileURLToPath(new URL('../../../cli/dist/main.js', import.meta.url));

export interface Answer {
  readonly verdict: string;
  readonly seconds: number;
}

/** Runs `synod check` on an example with the default settings, and measures the time until the process ends. */
export function measureAnswer(name: string): Answer {
  const args = [COMMAND, 'check', fileOfExample(name), '--json'];
  const begun = performance.now();
  const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8', maxBuffer: Infinity });
  const seconds = (performance.now() - begun) / 1_000;
  const { verdict } = JSON.parse(stdout || '{}') as Partial<Answer>;
  if (verdict === undefined) throw new Error(`synod check failed for ${name}: ${stderr || stdout}`);
  return { verdict, seconds };
}

export function describeAnswers(rows: readonly { readonly name: string; readonly answer: Answer }[]): string {
  const line = (name: string, verdict: string, seconds: number) =>
    name.padEnd(18) + verdict.padEnd(10) + seconds.toFixed(1).padStart(6);
  const times = rows.map(({ answer }) => answer.seconds);
  return [
    'Seconds to an answer of synod check',
    '',
    ...rows.map(({ name, answer }) => line(name, answer.verdict, answer.seconds)),
    line('median', '', median(times)),
    line('longest', '', Math.max(...times)),
    '',
  ].join('\n');
}
