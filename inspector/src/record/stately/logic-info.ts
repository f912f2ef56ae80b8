import { createHash } from 'node:crypto';
import { type Chart, chartOf } from '@synod/protocol';
import { statusChart } from '@synod/protocol/internal/observer';
import { describeError } from '@synod/statechart/internal';
import { createMachine } from 'xstate';
import { invokeSources, toMachineConfig } from './config.ts';
import { readDefinition } from './definition.ts';
import { StepInference } from './inference.ts';

/** Information about an actor's logic. */
export interface LogicInfo {
  readonly protocol: string;
  readonly chart: Chart;
  /** Undefined unless the logic is a readable machine. */
  readonly inference?: StepInference;
  /** The `src` of each invoked actor, by id. */
  readonly sources?: ReadonlyMap<string, string>;
  /** Why a definition could not be read. */
  readonly problem?: string;
}

/** Size of the definition cache, which lets actors of the same machine share one parse. */
const MAX_KEPT = 200;
const cache = new Map<string, LogicInfo>();

const status = (protocol: string): LogicInfo => ({ protocol, chart: statusChart(protocol) });

/** Parses a JSON definition from `@statelyai/inspect`, with caching. */
export function logicInfoOf(definition: string | null | undefined, name: string): LogicInfo {
  if (definition === undefined || definition === null) return status(name);
  const key = createHash('sha256').update(`${name}\n${definition}`).digest('base64');
  const known = cache.get(key);
  if (known) return known;
  const made = read(definition, name);
  const [oldest] = cache.keys();
  if (cache.size >= MAX_KEPT && oldest !== undefined) cache.delete(oldest);
  cache.set(key, made);
  return made;
}

function read(text: string, name: string): LogicInfo {
  try {
    const definition = readDefinition(text, '(machine)');
    if (!definition) return status(name);
    const chart = chartOf(createMachine(toMachineConfig(definition, { for: 'chart' }) as never));
    return { protocol: chart.id, chart, inference: new StepInference(definition), sources: invokeSources(definition) };
  } catch (error) {
    return { ...status(name), problem: `the definition of ${name} cannot be read: ${describeError(error)}` };
  }
}
