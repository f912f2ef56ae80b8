import * as v from 'valibot';
import type { StateMachine } from './state-machine.ts';

const command = v.variant('type', [
  v.strictObject({ type: v.literal('read') }),
  v.strictObject({ type: v.literal('write'), value: v.number() }),
]);

/** A minimal state machine: one number that clients read and write. For documentation, checks and first experiments. */
export const register: StateMachine<number, v.InferOutput<typeof command>, number> = {
  initial: 0,
  apply: (value, operation) => (operation.type === 'read' ? [value, value] : [operation.value, operation.value]),
  command,
  bytes: () => 16,
  isRead: ({ type }) => type === 'read',
};
