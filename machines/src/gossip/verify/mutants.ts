import { forgetting, replacing } from '@synod/protocol';
import type { Mutant } from '@synod/protocol/internal/verify';
import type { ReplicaContext } from '../context.ts';
import { answerDigest, beginExchange } from '../exchange.ts';
import { applyDeltas, spreadUpdate } from '../learn.ts';
import type { Delta } from '../messages.ts';
import { act } from '../outcome.ts';
import * as rumor from '../rumor-rules.ts';

// Mutants: mistakes known from the papers and from real systems. Each changes one action, guard or list of fields.

/** Applies altered deltas instead of the received ones. */
const learnsOther = (other: (context: ReplicaContext, delta: Delta) => Delta) =>
  replacing({
    learn: act('Delta', (context, { deltas, from }) =>
      applyDeltas(
        context,
        deltas.map((delta) => other(context, delta)),
        from,
      ),
    ),
    spread: act('Update', (context, { delta, from }) => spreadUpdate(context, other(context, delta), from)),
  });

/** All faults, each of which the correct protocol tolerates. */
const ALL = ['drop', 'delay', 'duplicate', 'reorder', 'partition', 'crash', 'pause', 'skew', 'disk'];

export const gossipMutants: readonly Mutant[] = [
  {
    name: 'forgets-certificates',
    mistake:
      'When it begins an exchange, a replica discards old death certificates without raising the floor that informs replicas which missed them, so deleted facts survive there.',
    source: 'Demers et al. §2: without certificates, old copies bring deleted items back',
    role: 'replica',
    mutate: replacing({
      beginExchange: act((context) => {
        const { change, ...rest } = beginExchange(context);
        const lives = (change?.lives ?? context.lives).map((life) => ({ ...life, floor: 0 }));
        return { ...rest, change: { ...change, lives } };
      }),
    }),
    violates: ['Summary', 'Growth'],
    check: { model: 'retention', nodes: 2 },
  },
  {
    name: 'merges-by-arrival',
    mistake: 'The fact that arrives last wins, regardless of its version.',
    source: 'Demers et al. §1: the larger timestamp wins, and not the later arrival',
    role: 'replica',
    mutate: replacing({
      learn: act('Delta', (context, event) => {
        let { lives } = context;
        for (const { owner, epoch, to, entries } of event.deltas) {
          const known = lives.get(owner);
          if (owner === context.owner || !known || known.epoch !== epoch) continue;
          const facts = entries.reduce(
            (all, { key, value, version }) => all.set(key, { value, version, rounds: value === null ? 2 : 0 }),
            known.facts,
          );
          lives = lives.set(owner, { ...known, version: Math.max(known.version, to), facts });
        }
        return { change: { lives } };
      }),
    }),
    violates: ['Growth', 'Summary', 'Validity'],
    check: { model: 'anti-entropy', nodes: 2 },
  },
  {
    name: 'skips-gaps',
    mistake:
      'A replica treats a version as proof that it has all earlier ones, although some of them have not arrived.',
    source: 'van Renesse et al.: a digest of maximal versions needs updates to be taken in order',
    role: 'replica',
    mutate: learnsOther((context, delta) => ({
      ...delta,
      from: Math.min(delta.from, context.lives.get(delta.owner)?.version ?? 0),
    })),
    violates: ['Summary'],
    check: { model: 'anti-entropy', nodes: 2 },
    simulate: { simulation: 'replicas', faults: ALL, seeds: 20, seconds: 30 },
  },
  {
    name: 'keeps-no-maximum',
    mistake: 'A replica stores the version received last, even if it already knows a higher one.',
    source: 'van Renesse et al.: the maximum of what was received',
    role: 'replica',
    mutate: replacing({
      learn: act('Delta', (context, event) => {
        const learnt = applyDeltas(context, event.deltas, event.from);
        let lives = learnt.change?.lives ?? context.lives;
        for (const { owner, epoch, to } of event.deltas) {
          const life = lives.get(owner);
          if (owner !== context.owner && life?.epoch === epoch) lives = lives.set(owner, { ...life, version: to });
        }
        return { ...learnt, change: { ...learnt.change, lives } };
      }),
    }),
    violates: ['Growth', 'Summary'],
    check: { model: 'anti-entropy', nodes: 2 },
  },
  {
    name: 'digest-off-by-one',
    mistake: 'A digest reports a version that is one too high, so the replica never receives the latest one.',
    source: 'van Renesse et al.: what a peer lacks is what is above its version',
    role: 'replica',
    mutate: replacing({
      answerDigest: act('Digest', (context, event) => {
        const versions = event.versions.map((known) => ({ ...known, version: known.version + 1 }));
        return answerDigest(context, { ...event, versions });
      }),
    }),
    violates: ['Eventual Consistency', 'Summary', 'Validity'],
    check: { model: 'merkle-convergence', nodes: 2 },
  },
  {
    name: 'forgets-epoch',
    mistake: 'A node restarts its version numbers after a crash without starting a new epoch.',
    source: 'Demers et al. §1: a timestamp is never used twice; Cassandra’s generations',
    role: 'replica',
    mutate: forgetting('epoch'),
    violates: ['Validity', 'Summary', 'Growth', 'Eventual Consistency'],
    check: { model: 'anti-entropy', nodes: 2 },
    simulate: { simulation: 'replicas', faults: ALL, seeds: 20, seconds: 30 },
  },
  {
    name: 'mixes-lives',
    mistake: 'Replicas treat facts from before a restart of a node as facts from after it.',
    source: 'Cassandra: a higher generation replaces all state of a lower one',
    role: 'replica',
    mutate: learnsOther((context, delta) => ({
      ...delta,
      epoch: Math.max(delta.epoch, context.lives.get(delta.owner)?.epoch ?? 0),
    })),
    violates: ['Validity', 'Summary', 'Eventual Consistency'],
    check: { model: 'convergence', nodes: 2 },
  },
  {
    name: 'refuses-far-epochs',
    mistake:
      'Replicas reject an epoch that is two years ahead. A node that switches from a counter to wall-clock epochs is ignored forever.',
    source: 'CASSANDRA-10969: a generation of more than a year ahead was refused',
    role: 'replica',
    mutate: replacing({
      learn: act('Delta', (context, event) => {
        const near = event.deltas.filter(
          ({ owner, epoch }) => epoch <= (context.lives.get(owner)?.epoch ?? epoch) + 2 ** 36,
        );
        return applyDeltas(context, near, event.from);
      }),
    }),
    violates: ['Eventual Consistency'],
    check: { model: 'far-epoch', nodes: 2 },
  },
  {
    name: 'believes-about-itself',
    mistake: 'A node does not refute facts in its own name that it never wrote.',
    source: 'Das, Gupta, Motivala, SWIM §4.2: a member refutes claims about itself; here with epochs',
    role: 'replica',
    mutate: replacing({
      learn: act('Delta', (context, event) => {
        return applyDeltas(
          context,
          event.deltas.filter(({ owner }) => owner !== context.owner),
          event.from,
        );
      }),
      answerDigest: act('Digest', (context, event) => {
        const versions = event.versions.filter(({ owner }) => owner !== context.owner);
        return answerDigest(context, { ...event, versions });
      }),
    }),
    violates: ['Eventual Consistency'],
    check: { model: 'forgery', nodes: 2 },
  },
  {
    name: 'accepts-former-members',
    mistake: 'A replica accepts the facts of a node that is no member, so they circulate forever.',
    source: 'Demers et al. §2: old copies spread deleted items back',
    role: 'replica',
    mutate: replacing({
      learn: act('Delta', (context, { deltas, from }) =>
        applyDeltas({ ...context, peers: { ...context.peers, isComplete: false } }, deltas, from),
      ),
    }),
    violates: ['Members Only'],
    check: { model: 'former-member', nodes: 2 },
  },
  {
    name: 'refetches-outdated-facts',
    mistake: 'During a full fetch, a replica accepts facts from before a deletion whose certificate is discarded.',
    source: 'Demers et al. §2: without certificates, old copies bring deleted items back',
    role: 'replica',
    mutate: learnsOther(({ lives }, delta) => ({
      ...delta,
      floor: Math.max(delta.floor, lives.get(delta.owner)?.floor ?? 0),
    })),
    violates: ['Summary'],
    check: { model: 'refetch', nodes: 2 },
  },
  {
    name: 'refetches-removed-facts',
    mistake: 'When a full fetch starts over, a replica forgets how far it had come, and accepts facts that it removed.',
    source: 'A former bug in Synod',
    role: 'replica',
    mutate: replacing({
      learn: act('Delta', (context, { deltas, from }) => {
        const lives = context.lives.map((life, owner) => {
          const floor = deltas.find((delta) => delta.owner === owner && delta.from === 0)?.floor ?? 0;
          return floor > Math.max(life.version, life.floor) ? { ...life, version: 0, reached: 0, floor } : life;
        });
        return applyDeltas({ ...context, lives }, deltas, from);
      }),
    }),
    violates: ['No Return'],
    check: { model: 'second-source', nodes: 3 },
  },
  {
    name: 'removed-too-early',
    mistake: 'A site stops spreading a rumour after the first cycle, regardless of the feedback.',
    source: 'Demers et al. §1.4: after k contacts that were unnecessary',
    role: 'rumor',
    mutate: replacing({ hasLostInterest: rumor.guard(() => true) }),
    violates: ['Everybody hears'],
    check: { model: 'rumor', nodes: 3 },
  },
  {
    name: 'ignores-feedback',
    mistake: 'A site ignores feedback, so the rumour never dies out.',
    source: 'Demers et al. §1.4, feedback',
    role: 'rumor',
    mutate: replacing({ takeFeedback: rumor.act(() => ({})) }),
    violates: ['Quiescence'],
    check: { model: 'rumor', nodes: 3 },
  },
];
