import { describeReturnedAction, functionsOf, machineAndDescendants } from '@synod/statechart/internal';
import type { Callable } from '../../code/source.ts';
import { actionTitle } from '../../summary/actions.ts';
import { mayReturnAction } from '../../summary/summary.ts';
import type { App } from '../model/app.ts';
import type { AppWarning } from '../model/result.ts';

/** Lists the custom actions whose code returns an action, each with its warning. */
export const returnedActionsOf = ({ roots }: App): readonly { readonly fn: Callable; readonly warning: AppWarning }[] =>
  [...new Set(roots.flatMap(machineAndDescendants))].flatMap((machine) => {
    const actions = new Set(functionsOf(machine).flatMap(({ role, fn }) => (role === 'action' ? fn : [])));
    return [...actions].filter(mayReturnAction).map((fn) => {
      const message = describeReturnedAction(actionTitle(fn.name), machine.id);
      return { fn, warning: { kind: 'returned', message, steps: [], story: [] } };
    });
  });
