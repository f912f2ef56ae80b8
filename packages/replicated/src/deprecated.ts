// Released names of `synod/replicated` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Use `LeaderJob`. */
  LeaderJob as Job,
} from './coordination/elections.ts';
