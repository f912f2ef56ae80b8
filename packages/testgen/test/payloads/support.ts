import type { ActorView, SubjectState } from '../../src/steps/subject.ts';

/** Creates a dummy state with the given context. */
export const worldOf = (context: unknown): SubjectState => ({
  key: '',
  status: 'active',
  output: undefined,
  error: undefined,
  value: {},
  context,
  actors: [],
  timers: [],
});

export const actorOf = (path: string, kind: ActorView['kind'] = 'promise', src = path): ActorView => ({
  path,
  kind,
  src,
  input: undefined,
});
