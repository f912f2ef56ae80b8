import { DEFAULT_DATA } from '@synod/cluster/launcher/defaults';
import { traceFileOf } from '@synod/cluster/launcher/processes';
import { lastRequestMs, nodesOf, type ProtocolPlan } from '@synod/cluster/launcher/protocol';
import type { SimulationConfiguration } from '@synod/protocol';
import { formatCount, type Output, shellQuote } from '@synod/terminal/output';
import { label } from './announce.ts';

/** Prints what runs, and the address of the inspector. */
export function announceProtocol(
  output: Output,
  { specification, configuration, run }: ProtocolPlan,
  url: string | null,
  trace: string | undefined,
): void {
  const faults = survivedFaults(configuration);
  const { simulation, parameters } = run;
  const nodes = nodesOf(configuration);
  const traces = trace === undefined ? [] : nodes.map((node) => traceFileOf(trace, node));
  const lines = [
    ...(url ? [`${label('Inspector')} ${url}`] : []),
    `${label('Simulation')} ${simulation}, with seed ${parameters.seed}, on ${nodes.join(', ')}`,
    `${label('Requests')} ${describeRequests(configuration)}`,
    ...(faults ? [`${label('Survives')} ${faults.length > 0 ? `only ${faults.join(', ')}` : 'no fault'}`] : []),
    `${label('Play')} add --play for a small, slow cluster in which you make the requests`,
    ...(trace === undefined ? [] : [`${label('Validate')} synod validate ${traces.map(shellQuote).join(' ')}`]),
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
  });
}

/** Prints commands that cause a fault at `victim`, and end it. */
export function suggestFault(output: Output, { configuration }: ProtocolPlan, victim: string, data: string): void {
  if (output.isJson) return;
  const survivesCrashes = survivedFaults(configuration)?.includes('crash') ?? true;
  const tries = survivesCrashes ? ['kill', ...(configuration.crashStop ? [] : ['restart'])] : ['pause', 'resume'];
  const where = data === DEFAULT_DATA.protocol ? '' : ` --data ${shellQuote(data)}`;
  output.result(`${label('Try')} ${tries.map((act) => `synod fault ${act} ${victim}${where}`).join('; ')}`, undefined);
}

const survivedFaults = ({ faults }: SimulationConfiguration) => (Array.isArray(faults) ? faults : undefined);

function describeRequests(configuration: SimulationConfiguration): string {
  const { requests = [] } = configuration;
  const lastMs = lastRequestMs(configuration);
  if (lastMs === undefined) return 'none; the members act by themselves';
  return `${formatCount(requests.length)} in the first ${Math.ceil(lastMs / 1_000)} s; those to a node that is down are lost`;
}
