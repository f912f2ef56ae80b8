// Orders the possible steps, and gives each a name of its own.
import {
  type MachineChoice,
  pathToState,
  type StepSample,
  shortStateName,
  transitionsByRef,
} from '@synod/inspector/internal';
import { truncateText } from '@synod/protocol/internal/trace';
import { NO_CHANGE, type RunningMachine } from './words.ts';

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

/** Puts the steps of inner states first, tells equal labels apart by their states, and names further branches. */
export function nameChoices(
  choices: readonly Omit<MachineChoice, 'branches'>[],
  machines: readonly RunningMachine[],
): readonly MachineChoice[] {
  const handled = choices.map((choice) => ({ choice, ...handlerOf(choice.samples[0], machines) }));
  const placed = handled
    .toSorted((a, b) => b.depth - a.depth)
    .map(({ choice, state }) => {
      const differs = handled.some((other) => other.choice.label === choice.label && other.state !== state);
      return state && differs ? { ...choice, label: `${choice.label} in ${state}` } : choice;
    });
  return withDistinctNames(placed, 'label').map((choice) => ({ ...choice, branches: branchesOf(choice) }));
}

function handlerOf(sample: StepSample | undefined, machines: readonly RunningMachine[]) {
  const chart = machines.find(({ id }) => id === sample?.actor)?.chart;
  const id = chart && transitionsByRef(chart).get(sample?.transitions[0] ?? '')?.state.id;
  return chart && id
    ? { state: shortStateName(chart, id), depth: pathToState(chart, id).length }
    : { state: '', depth: 0 };
}

/** Shortens a long payload to the place where it differs from the usual one. */
function differenceOf(payload: string, usual = ''): string {
  const parts = payload.split(', ');
  const usualParts = usual.split(', ');
  const at = payload.length > MAX_PAYLOAD_LENGTH ? parts.findIndex((part, index) => part !== usualParts[index]) : 0;
  return truncateText(at > 0 ? `… ${parts.slice(at).join(', ')}` : payload, MAX_PAYLOAD_LENGTH);
}

function branchesOf({ label, samples }: Omit<MachineChoice, 'branches'>): MachineChoice['branches'] {
  const repeats = (sample: StepSample, earlier: StepSample) =>
    sample.transitions.join() === earlier.transitions.join() && [earlier.forecast, NO_CHANGE].includes(sample.forecast);
  const branches = samples.flatMap((sample, at) => {
    if (at === 0 || sample.isRefused || samples.slice(0, at).some((earlier) => repeats(sample, earlier))) return [];
    return { label: `${label} with ${differenceOf(sample.preview, samples[0]?.preview) || 'no payload'}`, sample };
  });
  return withDistinctNames(branches, 'label');
}
