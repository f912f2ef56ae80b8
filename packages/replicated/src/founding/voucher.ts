import { isEmptyServer } from '@synod/machines/internal/raft';
import type { RaftContext } from '@synod/machines/raft';
import { type Address, actorOf, nodeOf } from '@synod/protocol';
import type { System, Timer } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import type { TrackedAskOptions } from '@synod/runtime/internal/wire';
import { processWide } from '@synod/statechart/internal';
import * as v from 'valibot';
import type { RaftActor } from '../detector.ts';
import { markBackup } from '../recovery/backups.ts';
import { ClusterRecord, groupsOn, noteOf } from './record.ts';

/** The question goes to a peer's Raft actor, which the option `rules` allows already. 0.9.0 answers with a profile. */
const QUESTION = { type: 'AskProfile', asksForGroups: true };
const answerSchema = v.object({ type: v.literal('Groups'), names: v.array(v.string()) });

/** The time until a node is asked again, in milliseconds. */
const RETRY_MS = 2_000;

/** How long an answer may take, in milliseconds. */
const ANSWER_MS = 10_000;

/** By the internals of a system, which all its wrappers share. */
const vouchers = processWide('clusterVouchers', () => new WeakMap<object, Promise<ClusterVoucher>>());

/** Returns the voucher of a system. Call it before a replica starts. @throws the errors of the storage. */
export function voucherOf(system: System): Promise<ClusterVoucher> {
  const internals = internalsOf(system);
  const open = async () => {
    await markBackup(system);
    return new ClusterVoucher(await ClusterRecord.open(internals.host.storage, system.node));
  };
  const opening = vouchers.get(internals) ?? open();
  vouchers.set(internals, opening);
  return opening.catch((error: unknown) => {
    vouchers.delete(internals);
    throw error;
  });
}

/** Keeps a node's `ClusterRecord` up to date, and tells its empty replicas whether the disk vouches for them. */
export class ClusterVoucher {
  readonly #record: ClusterRecord;
  /** The running replicas that are empty. */
  readonly #empty = new Set<RaftActor>();

  constructor(record: ClusterRecord) {
    this.#record = record;
  }

  /** Follows a replica until it stops. */
  follow(system: System, actor: RaftActor): void {
    const { host, sendLossy, isStopping } = internalsOf(system);
    const name = actorOf(actor.address);
    const record = this.#record;
    const hasStopped = () => hasEnded || isStopping();
    let hasEnded = false;
    let before: RaftContext | undefined;
    let retry: Timer | undefined;

    const ask = async (peer: Address) => {
      const options: TrackedAskOptions = { timeoutMs: ANSWER_MS, isLossy: true };
      const answer = await system.ask(peer, QUESTION, options).catch(() => undefined);
      if (!v.is(answerSchema, answer) || hasStopped()) return;
      record.noteAnswer(nodeOf(peer), answer.names);
      this.#vouch();
    };
    /** Asks the unheard peers that pass `isDue` now, and all of them later. */
    const askPeers = (isDue = (_: Address) => true) => {
      const unheard = hasStopped() ? [] : (before?.peers.filter((peer) => !record.hasHeard(nodeOf(peer))) ?? []);
      for (const peer of unheard.filter(isDue)) void ask(peer);
      if (unheard.length === 0) return;
      retry ??= host.clock.setTimer(() => {
        retry = undefined;
        askPeers();
      }, RETRY_MS);
    };
    const see = (context: RaftContext) => {
      const { currentTerm, configurations, group, log } = context;
      const was = before;
      before = context;
      const isSame = currentTerm === was?.currentTerm && configurations === was.configurations && group === was.group;
      if (isSame && log.length > 0 === was.log.length > 0) return;
      if (currentTerm > 0) record.noteGroup(name, noteOf(context));
      if (isEmptyServer(context)) this.#empty.add(actor);
      else this.#empty.delete(actor);
      this.#vouch();
      // A new profile shows that a peer runs. A replica that joins gets no profiles of the other followers.
      askPeers((peer) => group?.profiles[peer] !== was?.group?.profiles[peer] || was?.peers.includes(peer) === false);
    };
    const end = () => {
      hasEnded = true;
      retry?.cancel();
      this.#empty.delete(actor);
    };

    actor.snapshots$.subscribe({ next: ({ context }) => see(context), complete: end });
    actor.on('groupsAsked', async ({ from }) => {
      const names = host.storage.scan && (await groupsOn(host.storage).catch(() => undefined));
      if (names) sendLossy(from, { type: 'Groups', names } as v.InferOutput<typeof answerSchema>);
    });
    // An older copy of a disk may lack whole groups too.
    actor.on('identityRefused', () => {
      record.forgetAnswers();
      this.#vouch();
      askPeers();
    });
  }

  #vouch(): void {
    for (const actor of this.#empty) {
      const { context } = actor.getSnapshot();
      const isVouchedFor = this.#record.vouchesFor(nodeOf(context.self), actorOf(context.self), context);
      // If the actor cannot take the event, the next profile that it gets repeats this.
      if (isVouchedFor !== !!context.group?.isVouchedFor)
        actor.dispatch({ type: 'disk.vouched', isVouchedFor }).catch(() => {});
    }
  }
}
