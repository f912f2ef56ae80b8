import { inRole, type NodeView, type Property } from '@synod/protocol';
import type { StateProperty, StepProperty } from '@synod/protocol/internal/define';
import { describeFirstPair, listOf, namesOf } from '../../_shared/evidence.ts';
import type { ReplicaContext } from '../context.ts';
import { isLaterEpoch } from '../epochs.ts';
import { type Fact, highestVersion, type OwnerFacts } from '../facts.ts';
import { isStranger } from '../owners.ts';
import type { RumorContext } from '../rumor-context.ts';

// --- Anti-entropy --------------------------------------------------------------------------------------------------

type Replica = NodeView<ReplicaContext>;

const replicas = (nodes: readonly NodeView[]): readonly Replica[] => inRole<ReplicaContext>(nodes, 'replica');

/** A replica's own facts. For a crashed replica, those that it would restart with. */
const ownLife = ({ context }: Replica): OwnerFacts | undefined => context.lives.get(context.owner);

/** Whether `fact` is the owner's current write for `key`, or could be an earlier one. */
function wasWritten(own: OwnerFacts, key: string, fact: Fact): boolean {
  const present = own.facts.get(key);
  if (present?.version === fact.version) return present.value === fact.value;
  return fact.version <= (present?.version ?? Math.max(own.floor, own.version));
}

/**
 * A replica holds only facts that their owner wrote: no later epoch, no later version,
 * and no other value for a version.
 */
const validity: StateProperty = {
  name: 'Validity',
  about: 'A replica holds only facts that their owner has written.',
  source: 'Demers et al. §1: every update is entered at a site',
  kind: 'always',
  holds: (nodes) => {
    const all = replicas(nodes);
    for (const owner of all) {
      const own = ownLife(owner);
      if (!own) return false;
      for (const { context } of all) {
        const life = context.lives.get(owner.context.owner);
        if (!life || life === own || isLaterEpoch(own.epoch, life.epoch)) continue;
        if (life.epoch !== own.epoch || life.version > own.version) return false;
        for (const [key, fact] of life.facts) if (!wasWritten(own, key, fact)) return false;
      }
    }
    return true;
  },
};

/** The values at or below an owner's known version. */
const told = ({ facts, version }: OwnerFacts): ReadonlyMap<string, string> => {
  const values = new Map<string, string>();
  for (const [key, fact] of facts) if (fact.value !== null && fact.version <= version) values.set(key, fact.value);
  return values;
};

const isSame = (a: ReadonlyMap<string, string>, b: ReadonlyMap<string, string>): boolean => {
  if (a.size !== b.size) return false;
  for (const [key, value] of a) if (b.get(key) !== value) return false;
  return true;
};

/** Whether `life` has all of the owner's current facts up to its version, and no deleted one. */
function hasAll(own: OwnerFacts, { facts, version }: OwnerFacts): boolean {
  for (const [key, fact] of own.facts)
    if (fact.version <= version && (facts.get(key)?.version ?? (fact.value === null ? fact.version : 0)) < fact.version)
      return false;
  if (version < own.floor) return true;
  for (const [key, { value }] of facts) if (value !== null && !own.facts.has(key)) return false;
  return true;
}

/** Describes the first replica whose copy of an owner's facts is wrong. */
const describeCopy = (
  nodes: readonly NodeView[],
  isWrong: (own: OwnerFacts, copy: OwnerFacts | undefined) => boolean,
) =>
  describeFirstPair(replicas(nodes), (owner, { actor, context }) => {
    const own = ownLife(owner);
    const copy = context.lives.get(owner.context.owner);
    if (!own || !isWrong(own, copy)) return undefined;
    const [written, held] = [own, copy].map((life) =>
      listOf([...(life ? told(life) : [])].map((fact) => fact.join(' = '))),
    );
    const orphan = copy?.facts.findKey(({ value }, key) => value !== null && !own.facts.has(key));
    if (copy && orphan !== undefined && copy.version >= own.floor)
      return {
        summary: `${actor} keeps ${orphan} forever: ${owner.actor} no longer has it, and has no trace of its deletion to pass on.`,
        facts: [
          { actor, label: 'still holds', value: held, isWrong: true },
          { actor: owner.actor, label: `record that ${orphan} is deleted (death certificate)`, value: 'none' },
          {
            actor: owner.actor,
            label: 'floor (a copy below this version must start over)',
            value: own.floor,
            isWrong: true,
          },
          { actor, label: 'version of its copy', value: copy.version },
        ],
      };
    return {
      summary: `${actor} claims version ${copy?.version ?? 0} of the facts of ${owner.actor} and holds ${held}, but ${owner.actor} holds ${written}.`,
      facts: [
        { actor: owner.actor, label: `facts at version ${own.version}`, value: written },
        { actor, label: `copy at version ${copy?.version ?? 0}`, value: held, isWrong: true },
      ],
    };
  });

/** A replica holds all writes up to its version of an owner, unless the owner is forgotten or being fetched again. */
const summary: StateProperty = {
  name: 'Summary',
  about:
    "A replica that claims a version of an owner's facts has all writes up to it, and can still learn of deletions.",
  source: 'van Renesse et al.: a version stands for all updates below it',
  kind: 'always',
  holds: (nodes) => {
    const all = replicas(nodes);
    return all.every((owner) => {
      const own = ownLife(owner);
      return all.every(({ context }) => {
        const life = context.lives.get(owner.context.owner);
        if (!own || !life || life === own || life.epoch !== own.epoch) return true;
        return life.forgotten > 0 || life.floor > life.version || hasAll(own, life);
      });
    });
  },
  evidence: (nodes) =>
    describeCopy(
      nodes,
      (own, copy) =>
        copy?.epoch === own.epoch && copy.forgotten === 0 && copy.floor <= copy.version && !hasAll(own, copy),
    ),
};

/** An owner's (epoch, floor, version) never decreases at a replica, nor does the version of a fact. */
export const versionsNeverDecrease: StepProperty = {
  name: 'Growth',
  about: 'A replica never replaces what it knows with an older version.',
  source: 'Demers et al. §1.1: an update is superseded by later ones only',
  kind: 'step',
  holds: (before, after) => {
    if (after.role !== 'replica') return true;
    const lives = (after as Replica).context.lives;
    for (const [owner, old] of (before as Replica).context.lives) {
      const now = lives.get(owner);
      if (now === old || old.forgotten > 0 || (now && now.forgotten > 0)) continue;
      if (!now || isLaterEpoch(old.epoch, now.epoch)) return false;
      if (now.epoch !== old.epoch) continue;
      if (now.floor < old.floor || (now.version < old.version && now.floor === old.floor)) return false;
      for (const [key, { version }] of old.facts) {
        const fact = now.facts.get(key);
        if (fact ? fact.version < version : version > Math.min(now.floor, highestVersion(now))) return false;
      }
    }
    return true;
  },
};

/** A copy gains a key only beyond the highest version that it has had. By Growth, it loses one only up to there. */
const noReturn: StepProperty = {
  name: 'No Return',
  about: 'A replica never takes back a fact that it has removed or skipped.',
  source: 'Demers et al. §2: old copies spread deleted items back',
  kind: 'step',
  holds: (before, after) =>
    after.role !== 'replica' ||
    (before as Replica).context.lives.every((old, owner) => {
      const now = (after as Replica).context.lives.get(owner);
      if (now === old || now?.epoch !== old.epoch || now.forgotten > 0) return true;
      return now.facts.every(({ version }, key) => old.facts.has(key) || version > highestVersion(old));
    }),
};

/** A replica that knows all members holds facts only of these. */
export const membersOnly: StateProperty = {
  name: 'Members Only',
  about: 'A replica with a complete list of peers holds no facts of other owners.',
  source: 'Demers et al. §2: old copies spread deleted items back',
  kind: 'always',
  holds: (nodes) =>
    replicas(nodes).every(({ context }) =>
      context.lives.every(({ facts }, owner) => facts.size === 0 || !isStranger(context, owner)),
    ),
};

/** The safety properties of replicas. */
export const replicaProperties: readonly Property[] = [validity, summary, versionsNeverDecrease, noReturn];

/** Whether every running replica has exactly the facts of each running owner. */
export function areReplicasEqual(nodes: readonly NodeView[]): boolean {
  const up = replicas(nodes).filter((node) => node.up);
  return up.every((owner) => {
    const own = ownLife(owner);
    const values = own && told(own);
    return up.every(({ context }) => {
      const life = context.lives.get(owner.context.owner);
      if (!values || life === own) return values !== undefined;
      return isSame(life ? told(life) : new Map(), values);
    });
  });
}

/** Once `least` versions have been written, or a node has restarted, all replicas eventually become equal. */
export const convergence = (least: number): StateProperty => ({
  name: 'Eventual Consistency',
  about: 'Once the writes stop, all running replicas come to hold the same facts.',
  source: 'Demers et al. §1: if updates stop, all sites eventually have the same database',
  kind: 'eventually',
  holds: (nodes) => {
    const lives = replicas(nodes).map((node) => ownLife(node));
    const isWritten = lives.reduce((sum, life) => sum + (life?.version ?? 0), 0) >= least;
    return (isWritten || lives.some((life) => (life?.epoch ?? 0) > 1)) && areReplicasEqual(nodes);
  },
  evidence: (nodes) =>
    describeCopy(
      nodes.filter(({ up }) => up),
      (own, copy) => !isSame(told(own), copy ? told(copy) : new Map()),
    ),
});

/** Some replica misses discarded death certificates and fetches all facts again. */
export const refetchesAllFacts: StateProperty = {
  name: 'A replica begins anew',
  about: 'In some run, a replica misses a deletion and fetches all facts again.',
  source: 'Demers et al. §2.1: certificates are eventually discarded',
  kind: 'sometimes',
  holds: (nodes) =>
    replicas(nodes).some(({ context }) =>
      context.lives.some((life, owner) => owner !== context.owner && life.floor > 0),
    ),
};

// --- Rumours -------------------------------------------------------------------------------------------------------

const sites = (nodes: readonly NodeView[]): readonly NodeView<RumorContext>[] => inRole<RumorContext>(nodes, 'rumor');

export const isInfected = ({ value }: NodeView): boolean => typeof value === 'object' && 'infected' in value;

/** Sites receive only the update that was started. */
export const rumorValidity = (update: string): StateProperty => ({
  name: 'Rumour Validity',
  about: 'A site hears only the rumour that was started.',
  source: 'Demers et al. §1.4',
  kind: 'always',
  holds: (nodes) => sites(nodes).every(({ context }) => context.update === null || context.update === update),
});

const ORDER = ['susceptible', 'infected', 'removed'];
const stageOf = ({ value }: NodeView): number =>
  ORDER.indexOf(isInfected({ value } as NodeView) ? 'infected' : String(value));

/** Susceptible, then infected, then removed; nobody goes back. */
export const rumorStageOrder: StepProperty = {
  name: 'Stages',
  about: 'A site goes from susceptible to infected to removed, and never back.',
  source: 'Demers et al. §1.4: susceptible, infective, removed',
  kind: 'step',
  holds: (before, after) => before.role !== 'rumor' || stageOf(after) >= stageOf(before),
};

const isOver = (nodes: readonly NodeView[]): boolean => sites(nodes).every((node) => !isInfected(node));
const hasBegun = (nodes: readonly NodeView[]): boolean => sites(nodes).some((node) => node.value === 'removed');

/** Every rumour dies. */
export const quiescence: StateProperty = {
  name: 'Quiescence',
  about: 'In the end, no site spreads the rumour any more.',
  source: 'Demers et al. §1.4: rumours run to quiescence',
  kind: 'eventually',
  holds: (nodes) => hasBegun(nodes) && isOver(nodes),
  evidence: (nodes) => `The rumour is still spread by ${namesOf(sites(nodes).filter(isInfected))}.`,
};

/** A rumour may die before all have heard of it. */
export const rumorMayMissSites: StateProperty = {
  name: 'There may be a residue',
  about: 'In some run, the rumour dies before all sites have heard it.',
  source: 'Demers et al. §1.4: the nonzero probability of failure',
  kind: 'sometimes',
  holds: (nodes) => hasBegun(nodes) && isOver(nodes) && sites(nodes).some(({ value }) => value === 'susceptible'),
};

const allHear = (nodes: readonly NodeView[]): boolean => sites(nodes).every(({ context }) => context.update !== null);

export const everybodyMayHear: StateProperty = {
  name: 'Everybody may hear',
  about: 'In some run, all sites hear the rumour.',
  source: 'Demers et al. §1.4',
  kind: 'sometimes',
  holds: allHear,
};

/** In a ring without losses each site infects the next one before it loses interest. */
export const everybodyHears: StateProperty = {
  name: 'Everybody hears',
  about: 'Every site hears the rumour in the end.',
  source: 'Demers et al. §1.4, feedback: interest is lost only over those who know',
  kind: 'eventually',
  holds: allHear,
  evidence: (nodes) =>
    `The rumour never reaches ${namesOf(sites(nodes).filter(({ context }) => context.update === null))}.`,
};
