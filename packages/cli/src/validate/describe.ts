import type { RunVerdict } from '@synod/cluster/launcher/protocol';
import { formatCount, paint } from '@synod/terminal/output';
import type { TraceVerdict } from '@synod/validator';
import { type AllowedSteps, describeAllowed, type Misfit } from '@synod/validator/internal';

const several = (number: number, one: string): string => `${formatCount(number)} ${one}${number === 1 ? '' : 's'}`;

/** The first line of a verdict. `looked` describes what was checked. */
export function verdictHeadline(isMisfit: boolean, complete: boolean, looked: string): string {
  const valid = complete ? 'valid' : 'valid as far as it was checked';
  return `${isMisfit ? paint('red', 'invalid', process.stdout) : paint('green', valid, process.stdout)}: ${looked}`;
}

/** The steps that the machine allows instead of the invalid one. */
export const describeAllowedSteps = (allowed: AllowedSteps): string[] => [
  `  allowed in ${JSON.stringify(allowed.state)}:`,
  ...describeAllowed(allowed).map((each) => `    ${each}`),
];

/** A verdict as text. */
export function describeVerdict({ misfit, summary }: TraceVerdict, complete: boolean): string {
  const { records, nodes, actors, lives, steps, messages, durableWrites, recoveries, notJudged } = summary;
  const looked = [
    several(records, 'record'),
    several(nodes.length, 'node'),
    several(actors.length, 'actor'),
    `${formatCount(lives)} ${lives === 1 ? 'life' : 'lives'} (${several(recoveries, 'recovery').replace(/ys$/, 'ies')})`,
    several(steps, 'step'),
    several(messages, 'message'),
    several(durableWrites, 'durable write'),
  ].join(', ');
  return [
    verdictHeadline(misfit !== undefined, complete, looked),
    ...(misfit ? ['', ...describeMisfit(misfit)] : []),
    ...(notJudged.length > 0 ? ['', 'Not checked:', ...notJudged.map((each) => `  ${each}`)] : []),
  ].join('\n');
}

/** The verdicts on properties, to follow that on the steps. Properties with the same message share a line. */
export function describeProperties(properties: readonly RunVerdict[]): string {
  const lines = [...new Set(properties.map(({ message }) => message))].map((message) => {
    const same = properties.filter((each) => each.message === message);
    const line = `  ${[...new Set(same.map(({ name }) => name))].join('; ')}: ${message}`;
    return same[0]?.verdict === 'violated' ? paint('red', line, process.stdout) : line;
  });
  return lines.length > 0 ? ['', '', 'Properties', ...lines].join('\n') : '';
}

function describeMisfit({ code, message, record, node, seq, at, told, machine, allowed }: Misfit): string[] {
  const lines = [
    `${paint('bold', code, process.stdout)} at record ${record} (record ${seq} of ${node}, ${Math.round(at * 1_000) / 1_000} ms)`,
    `  ${message}`,
  ];
  if (told !== undefined) lines.push(`  the trace:   ${told}`);
  if (machine !== undefined) lines.push(`  the machine: ${machine}`);
  return allowed ? [...lines, ...describeAllowedSteps(allowed)] : lines;
}
