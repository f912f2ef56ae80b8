// Released names of `synod/compiler` that are not public. They keep working for existing programs.

export {
  /** @deprecated Use `compile` of `synod/statechart`. */
  compile,
  /** @deprecated Use `compileLogic` of `synod/statechart`. */
  compileLogic,
} from '@synod/statechart';
export type {
  /** @deprecated Internal. */
  Compiled,
} from '@synod/statechart/internal';
