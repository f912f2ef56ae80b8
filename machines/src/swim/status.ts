import { setup } from 'xstate';
import { usual } from '../_shared/usual.ts';
import { actions, guards, types } from './status-rules.ts';

const accept = { guard: 'overrides', actions: ['accept', 'spread'] } as const;
const refuted = { actions: 'spread', description: 'The sender missed the refutation: spread it again' } as const;
const suspectedAgain = [
  { guard: 'isSameIncarnation', actions: 'countConfirmation', description: 'Shorten the timeout (Lifeguard §IV-B)' },
  { ...accept, target: 'suspect', reenter: true, description: 'Suspect i overrides Suspect j if i > j (§4.2)' },
] as const;

/**
 * The status of one member, as another member sees it (§4.2). `Alive`, `Suspect` and `Confirm` are the paper's updates.
 * In the descriptions, i is the incarnation in the update, and j is the known one. `hearing.ts` runs this chart for
 * each entry of the member table.
 */
export const statusMachine = setup({ types, guards, actions }).createMachine({
  id: 'status',
  context: ({ input }) => input,
  initial: 'unknown',
  states: {
    unknown: {
      description: 'Confirm and Leave are ignored, or tables would pass former members around forever',
      on: {
        Alive: { target: 'alive', actions: ['accept', 'spread'], description: 'The member has joined', ...usual },
        Suspect: { target: 'suspect', actions: ['accept', 'spread'] },
      },
    },

    alive: {
      on: {
        Alive: { ...accept, description: 'Alive i overrides Alive j if i > j (§4.2)' },
        Suspect: [
          { ...accept, target: 'suspect', description: 'Suspect i overrides Alive j if i ≥ j (§4.2)', ...usual },
          refuted,
        ],
        Confirm: [{ ...accept, target: 'suspect', description: 'A reported death only starts a suspicion' }, refuted],
        Leave: [{ ...accept, target: 'gone.left', description: 'The member leaves voluntarily (§4.1)' }, refuted],
      },
    },

    suspect: {
      entry: 'startSuspicion',
      exit: 'endSuspicion',
      on: {
        Alive: { ...accept, target: 'alive', description: 'Alive i overrides Suspect j if i > j (§4.2)', ...usual },
        Suspect: suspectedAgain,
        Confirm: suspectedAgain,
        Leave: { ...accept, target: 'gone.left' },
        'suspicion.elapsed': [
          { guard: 'wasPaused', actions: 'startSuspicion', description: 'A refutation may be waiting unread' },
          {
            target: 'gone.dead',
            actions: 'spread',
            description: 'The member has not refuted in time (§4.2)',
            ...usual,
          },
        ],
      },
    },

    gone: {
      entry: 'startRetention',
      exit: 'endRetention',
      on: {
        Alive: { ...accept, target: 'alive', description: 'The member returns if i > j, as in memberlist' },
        Suspect: { ...accept, target: 'suspect' },
        Confirm: { ...accept, target: 'suspect' },
        'retention.elapsed': { target: 'unknown', description: 'Forget the member' },
      },
      initial: 'dead',
      states: {
        dead: { on: { Leave: { ...accept, target: 'left' } } },
        left: { on: { Leave: accept } },
      },
    },
  },
});
