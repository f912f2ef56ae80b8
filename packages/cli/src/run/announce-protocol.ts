import { DEFAULT_DATA } from '@synod/cluster/launcher/defaults';
import { traceFileOf } from '@synod/cluster/launcher/processes';
import { lastRequestMs, nodesOf, type ProtocolPlan } from '@synod/cluster/launcher/protocol';
import type { SimulationConfiguration } from '@synod/protocol';
import { formatCount, type Output, shellQuote } from '@synod/terminal/output';
import { describeNotes } from '../verdict.ts';
import { label } from './announce.ts';

/** Prints what runs, the address of the inspector, and commands to try. */
export function announceProtocol(
  output: Output,
  { specification, configuration, notes = [], run }: ProtocolPlan,
  url: string | null,
  { data, trace, victim }: { readonly data: string; readonly trace?: string; readonly victim: string },
): void {
  const { crashStop } = configuration;
  const faults = Array.isArray(configuration.faults) ? configuration.faults : undefined;
  const { simulation, parameters } = run;
  const nodes = nodesOf(configuration);
  const survivesCrashes = faults?.includes('crash') ?? true;
  const tries = survivesCrashes ? ['kill', ...(crashStop ? [] : ['restart'])] : ['pause', 'resume'];
  const where = data === DEFAULT_DATA.protocol ? '' : ` --data ${shellQuote(data)}`;
  const traces = trace === undefined ? [] : nodes.map((node) => traceFileOf(trace, node));
  const lines = [
    ...(url ? [`${label('Inspector')} ${url}`] : []),
    `${label('Simulation')} ${simulation}, with seed ${parameters.seed}, on ${nodes.join(', ')}`,
    `${label('Requests')} ${describeRequests(configuration)}`,
    ...(faults ? [`${label('Survives')} ${faults.length > 0 ? `only ${faults.join(', ')}` : 'no fault'}`] : []),
    `${label('Try')} ${tries.map((act) => `synod fault ${act} ${victim}${where}`).join('; ')}`,
    `${label('Play')} add --play for a small, slow cluster in which you make the requests`,
    ...(trace === undefined ? [] : [`${label('Validate')} synod validate ${traces.map(shellQuote).join(' ')}`]),
    ...describeNotes(notes),
  ];
  const { name: protocol } = specification;
  output.remark(`${protocol} runs. Press Ctrl-C to stop.\n`);
  output.result(lines.join('\n'), {
    protocol,
    simulation,
    seed: parameters.seed,
    nodes,
    inspector: url,
    traces,
    ...(notes.length > 0 && { notes }),
  });
}

function describeRequests(configuration: SimulationConfiguration): string {
  const { requests = [] } = configuration;
  const lastMs = lastRequestMs(configuration);
  if (lastMs === undefined) return 'none; the members act by themselves';
  return `${formatCount(requests.length)} in the first ${Math.ceil(lastMs / 1_000)} s; those to a node that is down are lost`;
}
