import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { PayloadOptions } from '@synod/testgen';
import { createPayloads, loadMachine } from '@synod/testgen';
import type { PayloadSource } from '@synod/testgen/internal';
import type { AnyStateMachine } from 'xstate';

/** Relative to the compiled bench. */
const EXAMPLES = new URL('../../../examples/src/', import.meta.url);

/** A machine to generate tests for, with the values that both tools get. */
export interface BenchMachine {
  readonly machine: AnyStateMachine;
  readonly payloads: PayloadSource;
}

/** Number of values per event and state. */
export const VALUES_PER_EVENT = 8;
/** Limits of the search: distinct states for Synod, steps for `@xstate/graph`. They are about equivalent. */
export const STATE_LIMIT = 20_000;
export const STEP_LIMIT = 200_000;

export const exampleNames = (): readonly string[] => readdirSync(EXAMPLES).map((file) => file.replace(/\.ts$/, ''));

export const fileOfExample = (name: string): string => fileURLToPath(new URL(`${name}.ts`, EXAMPLES));

export async function loadExample(name: string): Promise<BenchMachine> {
  const { machine, exports } = await loadMachine(fileOfExample(name));
  return { machine, payloads: createPayloads(machine, { seed: 1, ...(exports.cases as PayloadOptions | undefined) }) };
}
