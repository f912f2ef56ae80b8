import { act, delay, guard, type OwnerContext } from './context.ts';

// The rules by which an instance stands aside while it cannot serve the others. It is then listed as leaving, which
// every release understands. Each instance judges only itself, so no two fight over a shard.

/** The time in which the other side of a cut can stand aside first, as a part of the lease. */
const PATIENCE = 0.8;

const othersOf = ({ members, member, contacts }: OwnerContext) =>
  members.filter(({ id }) => id !== member.id && contacts[id] !== 'ignored');

const staying = (members: OwnerContext['members']) => members.filter(({ isLeaving }) => !isLeaving);

/**
 * The members that can reach this instance, and those that cannot.
 * A member without a verdict counts only against an instance that stands aside.
 */
function sidesOf(owner: OwnerContext) {
  const { member, contacts } = owner;
  const others = othersOf(owner);
  const isAside = member.isLeaving && !owner.wantsToLeave;
  const near = [member, ...others.filter(({ id }) => contacts[id] === 'open')];
  // A member of the same node is taken for a dead predecessor until there is a verdict.
  const far = others.filter(({ id, node }) =>
    contacts[id] ? contacts[id] !== 'open' : isAside && node !== member.node,
  );
  return { near, far };
}

function isCutOff(owner: OwnerContext): boolean {
  const { near, far } = sidesOf(owner);
  return near.length <= far.length && staying(far).length > 0;
}

export const standingGuards = {
  needsNoContact: guard(({ member }) => !member.isLeaving),
  mayTakePart: guard((owner) => owner.members.length > 0 && owner.isFit && !owner.wantsToLeave && !isCutOff(owner)),
  isCutOff: guard(isCutOff),
  isInContact: guard((owner) => !isCutOff(owner)),
  isUnfitBesideOthers: guard((owner) => !owner.isFit && staying(othersOf(owner)).length > 0),
};

export const standingDelays = {
  // If two sides are equal, the one that hears nothing stands aside first, or else the one without the lowest id.
  patience: delay((owner) => {
    const { near, far } = sidesOf(owner);
    const hears = near.length === far.length && far.some(({ id }) => owner.contacts[id] === 'oneWay');
    const hasLowestId = staying(near).some(({ id }) => staying(far).every((other) => id < other.id));
    const leaseMs = Math.max(...[...near, ...far].map((each) => each.leaseMs));
    return (2 * Number(hears) + Number(hasLowestId)) * PATIENCE * leaseMs;
  }),
};

export const standingActions = {
  noteHealth: act('owner.health', (_, { isFit, contacts }) => ({ change: { isFit, contacts } })),
  standAside: act(({ member }) => ({ change: { member: { ...member, isLeaving: true } } })),
  takePart: act(({ member }) => ({ change: { isReturning: true, member: { ...member, isLeaving: false } } })),
};
