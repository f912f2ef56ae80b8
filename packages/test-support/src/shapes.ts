import { createHash } from 'node:crypto';
import { chartShapeOf, type MachineShape, type Outline } from '@synod/statechart/internal/host';
import type { AnyStateMachine } from 'xstate';

export type Shape = MachineShape & { readonly id: string };

/** The shape that `synod shape` would record for a machine without child machines, whose context has these fields. */
export function shapeOf(machine: AnyStateMachine, fields: Outline, defaults: Shape['defaults'] = {}): Shape {
  const data = { ...chartShapeOf(machine), fields, defaults };
  return { id: createHash('sha256').update(JSON.stringify(data)).digest('hex').slice(0, 8), ...data };
}
