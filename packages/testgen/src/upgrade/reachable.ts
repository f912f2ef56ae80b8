import { unlessThrown, withPatchedGlobals } from '@synod/statechart/internal';
import { ArgumentSchemas } from '@synod/statechart/internal/host';
import type { AnyStateMachine } from 'xstate';
import { type RunNode, StateSearch } from '../explore/search.ts';
import { keyWithoutPayload, possibleStimuli } from '../explore/stimuli.ts';
import { createPayloads } from '../payloads/create.ts';
import { entryForActor, type PayloadOptions, payloadOptionsOf } from '../payloads/options.ts';
import type { SubjectState, SubjectStep } from '../steps/subject.ts';
import type { Stimulus } from '../steps/test-case.ts';
import { asRecord } from '../values/as-record.ts';
import { withEventOrder } from '../world/subject.ts';
import { tolerantSubjectOf, unlessRefused } from './generated.ts';

/** Maximum values to try per event or actor result. */
const VALUES = 4;

interface Reached extends RunNode<Stimulus> {
  readonly world: SubjectState;
  /** Whether a generated value has led here. */
  readonly isGenerated: boolean;
}

/** Whether the options have a list of cases for the value of a step. */
function hasCases(step: Stimulus, { actors }: SubjectState, options: PayloadOptions): boolean {
  if ('send' in step) return Array.isArray(options.events?.[step.send.type]);
  return actors.some(({ path, src }) =>
    ['done', 'fail', 'relay', 'next'].some(
      (kind) =>
        asRecord(step)[kind] === path &&
        Array.isArray(entryForActor(options.actors, [path, path.split('/').at(-1) as string, src], kind)),
    ),
  );
}

function hasValue(step: Stimulus): boolean {
  const { send, event = send, output, error, value, by } = asRecord(step);
  return Object.keys(event ?? {}).length > 1 || [output, error, value, by].some((each) => each !== undefined);
}

/**
 * Yields a machine's reachable snapshots. New combinations of states come first, so that a growing context cannot
 * exhaust `maxSnapshots` early.
 */
export function* reachable(machine: AnyStateMachine, options: PayloadOptions): Generator<Reached> {
  const payloads = createPayloads(machine, payloadOptionsOf(options));
  const subject = withEventOrder(tolerantSubjectOf(machine), payloads);
  const search = new StateSearch<Reached>();
  const shapes = new Set<string>();
  const costOf = ({ world }: Reached) => {
    const { size } = shapes;
    shapes.add([...new Set(world.actors.map(({ src, value }) => JSON.stringify([src, value])))].join());
    return shapes.size > size ? 0 : 1;
  };
  const add = (take: () => SubjectStep, isGenerated: boolean, parent?: Reached, step?: Stimulus) => {
    const world = unlessRefused(take);
    if (world) search.reach(world.key, { world, isGenerated, parent, step }, costOf);
  };
  // The lack of an input is generated too, if the function `context` takes an argument.
  const { context } = machine.config;
  const takesInput = (typeof context === 'function' && context.length > 0) || payloads.inputs.some(Boolean);
  const schemas = ArgumentSchemas.of(machine, { code: 'PAYLOAD_REFUSED' });
  for (const input of payloads.inputs)
    for (const parsed of unlessThrown(() => [schemas ? schemas.parseInput('the machine', input) : input]) ?? [])
      add(() => subject.start(parsed), takesInput && !Array.isArray(options.inputs));
  for (const reached of search.nodes()) {
    yield reached;
    withPatchedGlobals(() => {
      const steps = possibleStimuli(subject, payloads, reached.world, VALUES);
      // The lack of a value is generated too, if the step takes one.
      const takesValue = new Set(steps.filter(hasValue).map(keyWithoutPayload));
      for (const step of steps) {
        const isGenerated = takesValue.has(keyWithoutPayload(step)) && !hasCases(step, reached.world, options);
        add(() => subject.step(reached.world, step), reached.isGenerated || isGenerated, reached, step);
      }
    });
  }
}
