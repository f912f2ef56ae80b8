import { replacing } from '@synod/protocol';
import type { Mutant } from '@synod/protocol/internal/verify';
import { compile } from '@synod/statechart';
import { assign, raise } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { activationMachine } from '../activation.ts';
import type { ActivationContext } from '../rules.ts';
import { driving } from './owner.ts';
import { SqlDriver } from './sql-driver.ts';
import { rowStoreRules } from './store.ts';

/** Gives the owners a chart with other guards or actions. */
const inChart = (rules: Parameters<AnyStateMachine['provide']>[0]): Pick<Mutant, 'role' | 'mutate'> => ({
  role: 'owner',
  mutate: (owner) =>
    replacing({ driveChart: driving(compile((activationMachine as AnyStateMachine).provide(rules))) })(owner),
});

const withDriver = (Driver: typeof SqlDriver): Pick<Mutant, 'role' | 'mutate'> => ({
  role: 'owner',
  mutate: (owner) => replacing({ driveChart: driving(compile(activationMachine), Driver) })(owner),
});

const nothing = assign({});
const isSameStep = ({ context }: { context: ActivationContext }) => context.undo?.revision === context.revision;

export const mutants: readonly Mutant[] = [
  {
    name: 'late-undo',
    mistake: 'After an undo of unknown outcome, the row is used again without a fence or a second undo.',
    source: 'a write may take effect after its timeout',
    ...inChart({ actions: { oweFence: nothing, oweUndo: nothing } }),
    violates: ['Exactly Once', 'Seen Steps Stay'],
    check: { model: 'undo' },
  },
  {
    name: 'missing-fence',
    mistake: 'After a commit of unknown outcome, the row is used again without a fence.',
    source: 'a write may take effect after its timeout',
    ...inChart({ actions: { oweFence: nothing } }),
    violates: ['Clean Refusal'],
    check: { model: 'refusal' },
  },
  {
    name: 'forgets-undo',
    mistake: 'An owner does not repeat an undo whose write has failed.',
    source: 'a step whose action throws is undone',
    ...inChart({ actions: { oweUndo: nothing } }),
    violates: ['Complete Undo'],
    check: { model: 'shared-load' },
  },
  {
    name: 'undoes-under-any-token',
    mistake: 'An owner repeats its undo although another owner has had the shard since.',
    source: 'the other owner may have acknowledged the step',
    ...inChart({ guards: { mustRepeatUndo: isSameStep } }),
    violates: ['Exactly Once', 'Seen Steps Stay'],
    check: { model: 'hand-over' },
  },
  {
    name: 'never-confirms',
    mistake: 'An owner answers a read from its copy, without asking the store.',
    source: 'an owner may not know that it has lost its token',
    ...inChart({ actions: { compareRevision: raise({ type: 'Confirmed' }) } }),
    violates: ['Fresh Answers'],
    check: { model: 'deposed' },
  },
  {
    name: 'drains-for-ever',
    mistake: 'An idle entity that begins to drain never closes, and tells each request to try again.',
    source: 'a drain must end',
    ...inChart({ actions: { queueStop: nothing } }),
    violates: ['All Answered'],
    check: { model: 'parked' },
  },
  {
    name: 'loads-under-any-token',
    mistake: 'A deposed owner loads the row, and answers an event from it.',
    source: 'the current owner may have a write in flight',
    role: 'store',
    mutate: replacing({
      sendRow: rowStoreRules.act('Load', ({ row }, { call }) => ({
        reply: { type: 'Result', call, isLoad: true, outcome: 'done', row },
      })),
    }),
    violates: ['Clean Refusal'],
    check: { model: 'deposed-refusal' },
  },
  {
    name: 'drops-receipts',
    mistake: 'A step is stored without its receipt, so a retry applies it again.',
    source: 'the answer to a commit may be lost',
    role: 'store',
    mutate: replacing({
      writeRow: rowStoreRules.act('Commit', (_, { row }) => ({
        change: { row: { ...row, entity: { ...row.entity, receipts: [] } } },
      })),
    }),
    violates: ['Exactly Once'],
    check: { model: 'shared-load' },
  },
  {
    name: 'repeats-unresolved-sql',
    mistake: 'After a commit without an answer, the function of `fromSql` is called again without a competing write.',
    source: 'a commit may take effect although its answer is lost',
    ...withDriver(
      class extends SqlDriver {
        override compete() {
          this.owner.sql = 'resolving';
          this.written('done');
        }
      },
    ),
    violates: ['SQL At Most Once', 'Atomic Result', 'Clean Failure', 'Exactly Once', 'Seen Steps Stay'],
    check: { model: 'sql' },
  },
  {
    name: 'competes-at-next-revision',
    mistake: 'The competing write names the revision after that of the transaction, so both can succeed.',
    source: 'only equal revisions exclude each other',
    ...withDriver(
      class extends SqlDriver {
        override compete = (revision: number) => super.compete(revision + 1);
      },
    ),
    violates: ['SQL At Most Once', 'Atomic Result', 'Clean Failure'],
    check: { model: 'sql' },
  },
  {
    name: 'never-holds',
    mistake: 'The machine takes events while its SQL commits, and so can leave the state without the result.',
    source: 'a commit that is on its way cannot be rolled back',
    ...withDriver(
      class extends SqlDriver {
        override isHeld = () => false;
      },
    ),
    violates: ['Atomic Result'],
    check: { model: 'sql' },
  },
  {
    name: 'ignores-stored-result',
    mistake: 'A restored machine calls the function again, although the row holds its result.',
    source: 'an owner may crash between the commit and the step that takes the result',
    ...withDriver(
      class extends SqlDriver {
        override startMachine() {
          delete this.owner.copy.hasResult;
          super.startMachine();
        }
      },
    ),
    violates: ['SQL At Most Once', 'Atomic Result', 'Clean Failure'],
    check: { model: 'sql-new-owner' },
  },
];
