import { activationRules } from './rules.ts';

const doubt = {
  target: '#activation.inDoubt',
  actions: 'oweFence',
  description: 'The write may still take effect',
} as const;

const leave = [{ guard: 'owesWrite', target: '#activation.inDoubt' }, { target: '#activation.closed' }] as const;

const commit = [{ guard: 'hasWrites', target: 'committing' }, { target: 'acting' }] as const;

/** The life of one entity on its owner. Effects run after the commit, and an undone step sends no messages. */
export const activationMachine = activationRules.createMachine({
  id: 'activation',
  context: { token: 0, owesFence: false, undo: null, revision: null },

  initial: 'closed',
  states: {
    closed: {
      description: 'Out of memory, and owes nothing',
      entry: 'unload',
      on: { Activate: { target: 'loading', actions: 'adoptToken' } },
    },

    inDoubt: {
      description: 'Out of memory, and owes a fence or an undo',
      entry: 'unload',
      on: { Activate: { target: 'loading', actions: 'adoptToken' } },
    },

    loading: {
      entry: 'loadRow',
      on: {
        Loaded: [
          {
            guard: 'mayOnlyDelete',
            target: 'open.queue.draining',
            actions: 'keepFirstRequest',
            description: 'A full disk may refuse the fence, but takes a deletion, which fences too',
          },
          { guard: 'mustRewrite', target: 'fencing', actions: 'noteRevision' },
          {
            guard: 'isDeposed',
            target: 'open.queue.draining',
            actions: 'keepFirstRequest',
            description: 'The current owner may have a write in flight, so this one answers only a read',
          },
          { target: 'loaded', actions: 'noteRevision' },
        ],
        Refused: leave,
        Drain: leave,
        Close: leave,
      },
    },

    fencing: {
      description: 'Stores the row again at the next revision, so that no earlier write can take effect',
      entry: 'rewriteRow',
      on: {
        Committed: { target: 'loaded', actions: 'clearFence' },
        Refused: leave,
        Unknown: doubt,
        Drain: doubt,
        Close: doubt,
      },
    },

    loaded: {
      always: [
        {
          guard: 'mustRepeatUndo',
          target: 'open.steps.undoing',
          actions: 'repeatUndo',
          description: 'The row still has the step whose action threw',
        },
        { target: 'open', actions: 'clearUndo' },
      ],
    },

    open: {
      type: 'parallel',
      states: {
        steps: {
          initial: 'acting',
          on: { Refused: leave, Close: leave },
          states: {
            running: {
              description: 'Waits for steps. Those that were taken during the last commit share the next one',
              entry: 'takeSteps',
              on: { Stepped: commit },
            },

            parked: {
              description: 'Answers requests without its machine, until it is resumed or deleted',
              entry: ['dropMachine', 'takeSteps'],
              on: { Stepped: commit },
            },

            committing: {
              description: 'The store takes the write only at the next revision, and under the current token',
              entry: 'commitSteps',
              on: {
                Committed: [{ guard: 'owesFence', target: 'acting', actions: 'clearFence' }, { target: 'acting' }],
                Unknown: doubt,
                Close: doubt,
              },
            },

            acting: {
              description: 'Runs the effects of the stored steps, then sends their messages and answers',
              entry: 'carryOut',
              on: {
                Acted: [{ guard: 'isParked', target: 'parked' }, { target: 'running' }],
                ActionThrew: 'undoing',
              },
            },

            undoing: {
              description: 'Stores the state before the step. The caller gets its error after that',
              entry: ['oweUndo', 'commitSteps'],
              on: { Committed: { target: 'acting', actions: 'clearUndo' }, Unknown: doubt, Close: doubt },
            },
          },
        },

        reads: {
          initial: 'idle',
          states: {
            idle: { on: { Unchanged: 'confirming' } },
            confirming: {
              description: 'An answer without a step needs proof that no other owner has changed the row',
              entry: 'compareRevision',
              on: { Confirmed: { target: 'idle', actions: 'answerUnchanged' } },
            },
          },
        },

        queue: {
          initial: 'serving',
          states: {
            serving: { on: { Drain: 'draining' } },
            draining: {
              description: 'Finishes the queued requests, and tells new ones to try again',
              tags: 'refusesWork',
              entry: 'queueStop',
              on: { QueueEmpty: leave },
            },
          },
        },
      },
    },
  },
});
