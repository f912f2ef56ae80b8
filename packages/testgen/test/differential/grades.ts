// Compares the findings besides violations with the verdicts, and the certain defects with real runs.
import type { AppResult } from '../../src/app/model/result.ts';
import { type Subject, subjectOf } from './machine.ts';
import { Oracle } from './oracle.ts';

/** Lists the verdicts that contradict a finding of the same result. */
export function contradictionsIn({ verdict, properties, failures, defects, doubts }: AppResult): string[] {
  const broken = [...failures, ...defects, ...doubts].map(({ property }) => property);
  const ticked = properties.filter((each) => broken.includes(each.name) && ['holds', 'passed'].includes(each.verdict));
  const least = failures.length + defects.length > 0 ? 'violated' : doubts.length > 0 ? 'unknown' : undefined;
  return [
    ...ticked.map(({ name }) => `"${name}" was seen broken, and has not failed`),
    ...(least && verdict !== least ? [`the verdict is ${verdict}, not ${least}`] : []),
  ];
}

const behaviourOf = (oracle: Oracle): string =>
  oracle
    .edgesWithin()
    .map(({ from, move, to }) => JSON.stringify([from.id, move.send ?? move.relay ?? Object.keys(move), to.id]))
    .sort()
    .join();

/**
 * Lists the defects that are none. A machine must behave the same without a transition that is always overridden, and
 * a random machine has no other defect that needs no run.
 */
export async function falseDefectsIn({ plan }: Subject, oracle: Oracle, { defects }: AppResult): Promise<string[]> {
  const faults = defects.filter(({ kind }) => kind !== 'overridden' && kind !== 'error');
  for (const defect of defects) {
    const [, id = '', type = '', index = 0] = /^overridden:(\w+)#(\w+)(?:\[(\d+)\])?$/.exec(defect.name) ?? [];
    const branches = plan.states[id]?.[type];
    if (!branches) continue;
    const handlers = { ...plan.states[id], [type]: branches.toSpliced(Number(index), 1) };
    const without = await Oracle.of(subjectOf({ ...plan, states: { ...plan.states, [id]: handlers } }));
    if (behaviourOf(without) !== behaviourOf(oracle)) faults.push(defect);
  }
  return faults.map(({ message }) => `false alarm: ${message}`);
}
