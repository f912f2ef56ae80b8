import type { AnyStateMachine, EventObject } from 'xstate';
import { type GeneratedSuite, type GenerateOptions, generateTests } from '../../src/generate/generate.ts';
import type { CoverageKind } from '../../src/targets/target.ts';
import { tablePayloads } from './payloads.ts';

/** Generates tests for a machine, taking its events from the `events` table. */
export const generated = (
  machine: AnyStateMachine,
  coverage: readonly CoverageKind[] = ['transitions'],
  events: Readonly<Record<string, readonly EventObject[]>> = {},
  options: GenerateOptions = {},
): GeneratedSuite => generateTests(machine, { coverage, payloads: tablePayloads(events), ...options });
