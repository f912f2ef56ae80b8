import { type SimulationResult, type Violation, whyNothingChecked } from '@synod/simulator';
import type { Coverage, ShrinkSize, SwarmProgress } from '@synod/simulator/internal';
import { forTerminal } from '@synod/terminal/escape';
import { countWithNoun, failureLine, formatCount, paint, successLine } from '@synod/terminal/output';
import { describeWarnings } from '../verdict.ts';

const describeViolation = ({ property, kind, atMs, part, message, cause }: Violation): string =>
  failureLine(
    `${property} (${kind}) at ${formatCount(atMs)} ms${part ? ` on ${part}` : ''}: ${message}${cause ? `\n  Cause: ${cause}` : ''}`,
  );

const rate = (simulated: number, wall: number): string =>
  `${simulated.toFixed(1)} simulated seconds in ${wall.toFixed(2)} s (${formatCount(simulated / Math.max(wall, 0.001))} times real time)`;

/** The verdict of runs without a violation. */
function passed(text: string, coverage: Coverage, reason = whyNothingChecked(coverage)): string {
  return reason === undefined ? successLine(text) : paint('yellow', `unknown: ${forTerminal(reason)}`, process.stdout);
}

/** The result of a run as text. */
export function describeSimulation(result: SimulationResult, whyUnknown?: string): string {
  const { seed, steps, simulatedSeconds, wallSeconds, violations, schedule, coverage, drawn, nodes, clients } =
    forTerminal(result);
  return [
    `seed ${seed}: ${formatCount(steps)} steps, ${schedule.length} faults, ${rate(simulatedSeconds, wallSeconds)}.`,
    ...(drawn ? [`drawn from the seed: ${countWithNoun(nodes, 'node')}, ${countWithNoun(clients, 'client')}`] : []),
    ...(drawn ?? []).map((line) => `  ${line}`),
    ...(violations.length > 0
      ? violations.map(describeViolation)
      : [passed('no property was violated', coverage, whyUnknown)]),
    ...describeCoverage(coverage),
    ...describeWarnings(result),
  ].join('\n');
}

/** The progress of a range of seeds, in one line. */
export const describeSwarmProgress = ({ failing, simulatedSeconds, wallSeconds, coverage }: SwarmProgress): string =>
  [
    `${formatCount(simulatedSeconds / Math.max(wallSeconds, 0.001))} times real time`,
    `${taken(coverage)} transitions taken`,
    `${failing.length} failing`,
  ].join(' · ');

/** The result of a range of seeds as text, with the failing seeds at the end. */
export function describeSwarm(result: SwarmProgress, seeds: string, whyUnknown?: string): string {
  const { runs, of, failing, steps, simulatedSeconds, wallSeconds, coverage } = forTerminal(result);
  const part = runs === of ? formatCount(runs) : `${formatCount(runs)} of ${formatCount(of)}`;
  return [
    `seeds ${seeds}: ${part} runs, ${formatCount(steps)} steps, ${rate(simulatedSeconds, wallSeconds)}.`,
    ...describeCoverage(coverage),
    ...describeWarnings(result),
    ...(failing.length === 0
      ? [passed('no seed failed', coverage, whyUnknown)]
      : [
          failureLine(`${formatCount(failing.length)} failing seed${failing.length === 1 ? '' : 's'}:`),
          ...describeFailing(failing),
        ]),
  ].join('\n');
}

/** Maximum number of seeds to list per violated property. */
const MOST_SEEDS = 20;

/** Failing seeds, grouped by violated property. */
function describeFailing(failing: SwarmProgress['failing']): string[] {
  const seeds = new Map<string, number[]>();
  for (const { seed, violations } of failing)
    for (const { property } of violations) seeds.set(property, [...(seeds.get(property) ?? []), seed]);
  return [...seeds].map(([property, of]) => {
    const more = of.length > MOST_SEEDS ? ` and ${formatCount(of.length - MOST_SEEDS)} more` : '';
    return `  ${property}: ${of.slice(0, MOST_SEEDS).join(', ')}${more}`;
  });
}

function taken({ transitions }: Coverage): string {
  const roles = Object.values(transitions);
  const some = roles.reduce((sum, role) => sum + role.taken.length, 0);
  const all = roles.reduce((sum, role) => sum + role.taken.length + role.missing.length, 0);
  return `${some}/${all}`;
}

function describeFaults(faults: Coverage['faults']): string {
  const all = Object.entries(faults);
  const injected = all.flatMap(([kind, times]) => (times > 0 ? [`${kind} ${formatCount(times)}`] : []));
  const missing = all.flatMap(([kind, times]) => (times > 0 ? [] : [kind]));
  const note = missing.length > 0 ? `; not drawn, or outside the protocol's fault model: ${missing.join(', ')}` : '';
  return `faults injected: ${injected.join(', ') || 'none'}${note}`;
}

function describeChecks({ safety, progress, forks, histories, unjudgedHistories }: Coverage['checks']): string {
  const parts = [
    `safety in ${countWithNoun(safety, 'run')}`,
    `progress after healing in ${formatCount(progress)}`,
    ...(forks > 0 ? [`progress of a majority in ${countWithNoun(forks, 'fork')}`] : []),
    ...(histories + unjudgedHistories > 0
      ? [`linearizability in ${formatCount(histories)} of ${countWithNoun(histories + unjudgedHistories, 'run')}`]
      : []),
  ];
  return `checked: ${parts.join(', ')}`;
}

function describeCoverage({ transitions, sometimes, operations, faults, checks }: Coverage): string[] {
  const roles = Object.entries(transitions).flatMap(([role, { taken, missing }]) => [
    `${role}: ${taken.length} of ${taken.length + missing.length} transitions taken${missing.length > 0 ? '; never taken:' : ''}`,
    ...missing.map((ref) => paint('dim', `  ${plainRef(ref)}`, process.stdout)),
  ]);
  const unseen = Object.entries(sometimes).flatMap(([name, reached]) => (reached ? [] : [name]));
  const { invoked, returned, failed } = operations;
  return [
    ...roles,
    ...(unseen.length > 0 ? [`never reached: ${unseen.join(', ')}`] : []),
    ...(invoked > 0
      ? [
          `operations: ${formatCount(invoked)} started, ${formatCount(returned)} returned, ${formatCount(failed)} failed`,
        ]
      : []),
    describeFaults(faults),
    describeChecks(checks),
  ];
}

/** Shortens `raft.follower#xstate.after.electionTimeout.raft.follower[0]` to `raft.follower after electionTimeout`. */
const plainRef = (ref: string): string => {
  const [state = '', event = ''] = ref.split('#');
  const after = event.match(/^xstate\.after\.([^.]+)\..*\[(\d+)\]$/);
  const [, name = '', place = '0'] = after ? [] : (event.match(/^(.*)\[(\d+)\]$/) ?? []);
  const candidate = after?.[2] ?? place;
  return `${state}  ${after ? `after ${after[1]}` : name}${candidate === '0' ? '' : `, candidate ${Number(candidate) + 1}`}`;
};

/** The size of a run, before or after shrinking. */
export const describeRunSize = ({ faults, nodes, clients, requests, seconds }: ShrinkSize): string =>
  `${faults} fault${faults === 1 ? '' : 's'}, ${nodes} nodes, ${clients} clients, ${requests} requests, ${seconds} s`;
