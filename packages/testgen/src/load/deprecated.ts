// Released names of `synod/testgen/load` that are not public. They keep working for existing programs.

export {
  /** @deprecated Internal. */
  exportsMachine,
  /** @deprecated Internal. */
  type LoadedMachine,
} from './machine.ts';
