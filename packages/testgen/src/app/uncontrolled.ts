import { storedGlobalsOf } from '../code/stored-globals.ts';
import type { App } from './app.ts';

/** Describes the sources of time and chance that the app has stored before the search could replace them. */
export function* gapsOfStoredGlobals({ coverage, options, roots }: App): Generator<string> {
  const contexts = [...coverage.landmarks]
    .flatMap(({ worlds }) => [...worlds.values()])
    .flatMap(({ open }) => [...open.actors.values()].map(({ snapshot }) => snapshot.context));
  for (const name of roots.flatMap((each) => [...storedGlobalsOf(each, contexts)])) {
    const decidesNothing = name === 'Date.now' ? options.waits?.length === 0 : options.draws === 1;
    if (!decidesNothing)
      yield `The app uses a stored reference to ${name}, which the check cannot control; store "() => ${name}()" instead.`;
  }
}
