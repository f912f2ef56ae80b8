import type { AnyStateMachine } from 'xstate';
import type { PayloadVariants } from '../steps/subject.ts';
import { bytesComparedBy, membersUsedBy } from '../summary/used.ts';
import { withoutType } from './events.ts';
import type { TypeShape } from './types/shape.ts';
import { type VariantHints, valueVariants } from './types/variants.ts';

/**
 * Creates variants of typed values. `shapeAt` looks up a type by event type, or by a key such as `done pay` for actors.
 */
export function createPayloadVariants(
  machine: AnyStateMachine,
  input: TypeShape | undefined,
  shapeAt: (key: string) => TypeShape | undefined,
  ofRun: Pick<VariantHints, 'calls' | 'texts'>,
): PayloadVariants {
  const hints = { ...ofRun, used: membersUsedBy(machine), bytes: bytesComparedBy(machine) };
  const of = (value: unknown, shape: TypeShape | undefined) => (shape ? valueVariants(value, shape, hints) : []);
  const ofEvent = (event: { readonly type: string }) =>
    of(withoutType(event), shapeAt(event.type)).map((fields) => ({ type: event.type, ...(fields as object) }));
  return {
    ofInput: (value) => of(value, input),
    ofStimulus: (step) => {
      if ('send' in step) return ofEvent(step.send).map((send) => ({ ...step, send }));
      if ('done' in step) return of(step.output, shapeAt(`done ${step.done}`)).map((output) => ({ ...step, output }));
      return 'next' in step ? of(step.value, shapeAt(`next ${step.next}`)).map((value) => ({ ...step, value })) : [];
    },
  };
}
