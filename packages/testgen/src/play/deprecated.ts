// Released names of `synod/testgen/play` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  AnyAdapter,
  /** @deprecated Internal. */
  StateAssertion,
} from '../steps/implementation.ts';
export type {
  /** @deprecated Internal. */
  ActorPath,
  /** @deprecated Internal. */
  AnyEvent,
  /** @deprecated Internal. */
  GuardResults,
} from '../steps/test-case.ts';
export type {
  /** @deprecated Internal. */
  UnnamedTestCase as Played,
  /** @deprecated Internal. */
  UnnamedTestCase,
} from './play.ts';
