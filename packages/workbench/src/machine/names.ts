// Gives each possible step a name of its own.
import { type MachineChoice, type StepSample, stateLabel, transitionsByRef } from '@synod/inspector/internal';
import { truncateText } from '@synod/protocol/internal/trace';
import type { RunningMachine } from './words.ts';

const MAX_PAYLOAD_LENGTH = 40;

/** Numbers the items that have the name of an earlier one. */
export function withDistinctNames<Key extends string, Item extends Record<Key, string>>(
  items: readonly Item[],
  key: Key,
): readonly Item[] {
  const used = new Set<string>();
  return items.map((item) => {
    let name: string = item[key];
    for (let count = 2; used.has(name); count++) name = `${item[key]} (no. ${count})`;
    used.add(name);
    return { ...item, [key]: name };
  });
}

/** Tells equal labels apart by the states that handle the steps, and names the further branches of each step. */
export function nameChoices(
  choices: readonly Omit<MachineChoice, 'branches'>[],
  machines: readonly RunningMachine[],
): readonly MachineChoice[] {
  const handlerOf = (sample: StepSample | undefined) => {
    const chart = machines.find(({ id }) => id === sample?.actor)?.chart;
    const state = chart && transitionsByRef(chart).get(sample?.transitions[0] ?? '')?.state;
    return chart && state && stateLabel(chart, state.id);
  };
  const placed = choices.map((choice) => {
    const handler = handlerOf(choice.samples[0]);
    const differs = choices.some(({ label, samples }) => label === choice.label && handlerOf(samples[0]) !== handler);
    return handler && differs ? { ...choice, label: `${choice.label} in ${handler}` } : choice;
  });
  return withDistinctNames(placed, 'label').map((choice) => ({ ...choice, branches: branchesOf(choice) }));
}

function branchesOf({ label, samples }: Omit<MachineChoice, 'branches'>): MachineChoice['branches'] {
  const ways = samples.map(({ transitions, forecast }) => JSON.stringify([transitions, forecast]));
  const branches = samples.flatMap((sample, at) => {
    if (at === 0 || sample.isRefused || ways.indexOf(ways[at] as string) < at) return [];
    return { label: `${label} with ${truncateText(sample.preview, MAX_PAYLOAD_LENGTH) || 'no payload'}`, sample };
  });
  return withDistinctNames(branches, 'label');
}
