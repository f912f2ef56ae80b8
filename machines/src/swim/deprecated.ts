// Released names of `synod/machines/swim` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  SwimContext,
  /** @deprecated Internal. */
  SwimInput,
} from './context.ts';
export {
  /** @deprecated Internal. */
  swimMachine,
} from './machine.ts';
export {
  /** @deprecated Internal. */
  initialMembers,
} from './members.ts';
export type {
  /** @deprecated Internal. */
  SwimMessage,
  /** @deprecated Internal. */
  Update,
} from './messages.ts';
export type {
  /** @deprecated Internal. */
  SwimEmitted,
  /** @deprecated Internal. */
  SwimEvent,
} from './rules.ts';
export {
  /** @deprecated Internal. */
  suspicionTimeout,
} from './suspicion.ts';
export {
  /** @deprecated Internal. */
  swimProperties,
} from './verify/properties.ts';
