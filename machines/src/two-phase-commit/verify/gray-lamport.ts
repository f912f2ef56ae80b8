import { type Address, defineProtocol, type HostInput, type Received, rulesFor } from '@synod/protocol';
import { setup } from 'xstate';
import { withMember } from '../atomic-commitment.ts';
import { abort, commit, type Decision, type Prepared, prepared } from '../messages.ts';

// Two-phase commit as specified by the module TwoPhase of Gray and Lamport, *Consensus on Transaction Commit* (2006).
// Resource managers prepare without being asked, and no process fails. The model is small enough for its state counts
// to be known.

interface Asked<Type> {
  readonly type: Type;
  readonly at: number;
}

interface ManagerContext {
  readonly resourceManagers: readonly Address[];
  /** The resource managers from which Prepared came, in order of name. */
  readonly tmPrepared: readonly Address[];
}

const tm = rulesFor<{
  context: ManagerContext;
  event: Received<Prepared> | Asked<'transactionManager.commit' | 'transactionManager.abort'>;
  input: HostInput & Pick<ManagerContext, 'resourceManagers'>;
  message: Decision;
  emitted: never;
}>();

/** TM: collects Prepared, and decides. */
const transactionManagerMachine = setup({
  types: tm.types,
  guards: {
    allPrepared: tm.guard(({ tmPrepared, resourceManagers }) => tmPrepared.length === resourceManagers.length),
  },
  actions: {
    countPrepared: tm.act('Prepared', ({ tmPrepared }, { from }) => ({
      change: { tmPrepared: withMember(tmPrepared, from) },
    })),
    tmCommit: tm.act(({ resourceManagers: to }) => ({ send: { to, message: { type: 'Commit' } } })),
    tmAbort: tm.act(({ resourceManagers: to }) => ({ send: { to, message: { type: 'Abort' } } })),
  },
}).createMachine({
  id: 'transactionManager',
  context: ({ input }) => ({ resourceManagers: input.resourceManagers, tmPrepared: [] }),
  initial: 'init',
  states: {
    init: {
      on: {
        Prepared: { actions: 'countPrepared', description: 'TMRcvPrepared(r)' },
        'transactionManager.commit': {
          guard: 'allPrepared',
          target: 'committed',
          actions: 'tmCommit',
          description: 'TMCommit',
        },
        'transactionManager.abort': { target: 'aborted', actions: 'tmAbort', description: 'TMAbort' },
      },
    },
    committed: {},
    aborted: {},
  },
});

interface ResourceManagerContext {
  readonly transactionManager: Address;
}

const rm = rulesFor<{
  context: ResourceManagerContext;
  event: Received<Decision> | Asked<'resourceManager.prepare' | 'resourceManager.abort'>;
  input: HostInput & ResourceManagerContext;
  message: Prepared;
  emitted: never;
}>();

/** RM: prepares or aborts by itself, and follows the decision. */
const resourceManagerMachine = setup({
  types: rm.types,
  actions: {
    sendPrepared: rm.act(({ transactionManager: to }) => ({ send: { to, message: { type: 'Prepared' } } })),
  },
}).createMachine({
  id: 'resourceManager',
  context: ({ input }) => ({ transactionManager: input.transactionManager }),
  initial: 'working',
  on: {
    Commit: { target: '.committed', description: 'RMRcvCommitMsg(r)' },
    Abort: { target: '.aborted', description: 'RMRcvAbortMsg(r)' },
  },
  states: {
    working: {
      on: {
        'resourceManager.prepare': { target: 'prepared', actions: 'sendPrepared', description: 'RMPrepare(r)' },
        'resourceManager.abort': { target: 'aborted', description: 'RMChooseToAbort(r)' },
      },
    },
    prepared: {},
    committed: {},
    aborted: {},
  },
});

/** The transaction manager of Gray and Lamport's abstract two-phase commit. */
export const transactionManager = defineProtocol({
  name: 'transaction-manager',
  channels: 'lossy',
  machine: transactionManagerMachine,
  messages: { Prepared: prepared },
});

/** The resource manager of Gray and Lamport's abstract two-phase commit. */
export const resourceManager = defineProtocol({
  name: 'resource-manager',
  channels: 'lossy',
  machine: resourceManagerMachine,
  messages: { Commit: commit, Abort: abort },
});
