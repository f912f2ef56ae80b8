import { SynodError } from './errors.ts';
import { spawnChild } from './xstate.ts';

const type = (spawnChild('' as never) as unknown as { readonly type: string }).type;

/**
 * Checks the XState version. XState lets its host execute actions since 5.19, which also introduced this type name.
 * With older versions, actors would silently do nothing.
 * @throws SynodError `XSTATE_TOO_OLD`.
 */
export function checkXState(spawnType = type): void {
  if (spawnType === 'xstate.spawnChild') return;
  throw new SynodError('XSTATE_TOO_OLD', 'The installed XState is older than 5.19; run: npm install xstate@5');
}
