import { describeError } from '@synod/statechart/internal';
import type { Stimulus } from '../steps/test-case.ts';
import type { MachineProperty, MachineState, MachineViolation, PropertyExplanation } from './property.ts';

const ABOUT_BUILT_IN: Partial<Record<MachineViolation['kind'], string>> = {
  error: 'No code of a machine throws, and every failure of an actor is handled.',
  stopped: 'A child or parent still runs when an event is sent to it.',
  loop: 'After each event, the machine comes to rest or lets time pass.',
  deadlock: "Machines never wait forever for each other's events.",
  stuck: 'A state that waits for an actor can be left after that actor has ended.',
  roundTrip: 'A machine that is saved as JSON and restored behaves as before.',
  real: "Each step has the same result under XState's createActor.",
};

/** The last state of a run, and the step that led to it, if there is one. */
export interface RunEnd {
  readonly after: MachineState;
  readonly step?: { readonly before: MachineState; readonly stimulus: Stimulus } | undefined;
}

const earlierStates = new WeakMap<object, MachineState>();

/** The state before the last step, for a state that `evidence` has received. */
export const stateBefore = (state: object): MachineState | undefined => earlierStates.get(state);

/** Explains the violation at the end of a run. */
export function explainProperty(
  properties: readonly MachineProperty[],
  violation: MachineViolation,
  end: () => RunEnd,
): PropertyExplanation {
  const property = properties.find(({ name, kind }) => name === violation.property && kind === violation.kind);
  const about = property?.about ?? ABOUT_BUILT_IN[violation.kind];
  const evidence = property && evidenceOf(property, end());
  return { ...(about && { about }), ...(evidence && { evidence }) };
}

function evidenceOf(property: MachineProperty, { after, step }: RunEnd): string | undefined {
  if (step) earlierStates.set(after, step.before);
  try {
    // A `leadsTo` that came true too late holds in the last state.
    const text =
      property.kind === 'step'
        ? step && property.evidence?.(step.before, after, step.stimulus)
        : property.evidence && !property.holds(after) && property.evidence(after);
    if (!text) return undefined;
    return typeof text === 'string' ? text : 'evidence() must return a string.';
  } catch (error) {
    // A mistake in `evidence` must not hide the violation.
    return `evidence() threw: ${describeError(error)}`;
  }
}

/** Formats the evidence and the meaning of a violated property, as indented lines. */
export const describePropertyExplanation = (
  property: string,
  { about, evidence }: PropertyExplanation,
): readonly string[] => [...(evidence ? [`  ${evidence}`] : []), ...(about ? [`  "${property}" means: ${about}`] : [])];
