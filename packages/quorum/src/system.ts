import { QuorumError } from './error.ts';

/** The name of a node. */
export type Node = string;

/** More than half of the members. Thomas, *A Majority Consensus Approach to Concurrency Control* (1979). */
export interface Majority {
  readonly kind: 'majority';
  readonly members: readonly Node[];
}

/** Members whose votes add up to `need`. Gifford, *Weighted Voting for Replicated Data* (1979). */
export interface Weighted {
  readonly kind: 'weighted';
  /** Votes by member: integers from 0. A member with 0 votes never counts. */
  readonly votes: Readonly<Record<Node, number>>;
  /** Required number of votes, from 1 to the sum of all votes. */
  readonly need: number;
}

/**
 * Quorums from a grid. `cross`: a full row and a full column, as in Maekawa, *A √N Algorithm for Mutual Exclusion in
 * Decentralized Systems* (1985). Every `row` intersects every `column`, so reads by row and writes by column need no
 * majority.
 */
export interface Grid {
  readonly kind: 'grid';
  /** The rows from top to bottom. All have the same length; only the last one may be shorter. */
  readonly rows: readonly (readonly Node[])[];
  readonly take: 'cross' | 'row' | 'column';
}

/**
 * Requires a quorum in each of several systems.
 * Ongaro and Ousterhout, *In Search of an Understandable Consensus Algorithm* (2014) §6.
 */
export interface Joint {
  readonly kind: 'joint';
  readonly systems: readonly QuorumSystem[];
}

/**
 * Defines which sets of nodes are quorums. Every superset of a quorum is a quorum.
 * It is plain data that can be sent and stored.
 */
export type QuorumSystem = Majority | Weighted | Grid | Joint;

/**
 * Creates a system whose quorums have more than half of the members.
 * @throws QuorumError `QUORUM_INVALID` when the list is empty or contains a member twice.
 */
export const majority = (members: readonly Node[]): Majority => validate({ kind: 'majority', members });

/**
 * Creates a system whose quorums have at least `need` votes.
 * @throws QuorumError `QUORUM_INVALID` when a vote or `need` is out of range.
 */
export const weighted = (votes: Readonly<Record<Node, number>>, need: number): Weighted =>
  validate({ kind: 'weighted', votes, need });

/**
 * Any `count` members, as in R or W of N.
 * @throws QuorumError `QUORUM_INVALID` when `count` is not from 1 to the number of members, or the list contains a
 * member twice.
 */
export const anyOf = (members: readonly Node[], count: number): Weighted => {
  unique(members);
  return weighted(Object.fromEntries(members.map((member) => [member, 1])), count);
};

/**
 * Creates a system whose quorums are a row, a column, or by default both.
 * @throws QuorumError `QUORUM_INVALID` when the rows do not form a grid.
 */
export const grid = (rows: readonly (readonly Node[])[], take: Grid['take'] = 'cross'): Grid =>
  validate({ kind: 'grid', rows, take });

/**
 * Arranges the members, in the given order, in a grid that is as square as possible.
 * @throws QuorumError `QUORUM_INVALID` when the list is empty or contains a member twice.
 */
export function squareGrid(members: readonly Node[], take: Grid['take'] = 'cross'): Grid {
  const width = Math.ceil(Math.sqrt(members.length));
  const height = Math.ceil(members.length / Math.max(1, width));
  return grid(
    Array.from({ length: height }, (_, row) => members.slice(row * width, (row + 1) * width)),
    take,
  );
}

/**
 * Creates a system whose quorums contain a quorum of each of `systems`.
 * @throws QuorumError `QUORUM_INVALID` when there is no system.
 */
export const joint = (...systems: readonly QuorumSystem[]): Joint => validate({ kind: 'joint', systems });

/** All members, sorted, without duplicates. */
export function membersOf(system: QuorumSystem): readonly Node[] {
  return [...new Set(listed(system))].sort();
}

function listed(system: QuorumSystem): readonly Node[] {
  switch (system.kind) {
    case 'majority':
      return system.members;
    case 'weighted':
      return Object.keys(system.votes);
    case 'grid':
      return system.rows.flat();
    case 'joint':
      return system.systems.flatMap(listed);
  }
}

/**
 * Validates a quorum system that was received as data, and returns it.
 * @throws QuorumError `QUORUM_INVALID`, with the invalid part.
 */
export function validate<S extends QuorumSystem>(system: S): S {
  const given: QuorumSystem = system;
  switch (given.kind) {
    case 'majority':
      unique(given.members);
      break;
    case 'weighted':
      validateVotes(given);
      break;
    case 'grid':
      validateGrid(given);
      break;
    case 'joint':
      if (given.systems.length === 0) throw invalid('A joint quorum system needs at least one system.');
      for (const each of given.systems) validate(each);
      break;
    default:
      throw invalid(
        `Unknown kind of quorum system "${String((given as QuorumSystem).kind)}"; use majority, weighted, grid or joint.`,
      );
  }
  return system;
}

const invalid = (message: string, details?: Readonly<Record<string, unknown>>): QuorumError =>
  new QuorumError('QUORUM_INVALID', message, details);

function unique(members: readonly Node[]): void {
  if (members.length === 0) throw invalid('A quorum system needs at least one member.');
  const twice = members.find((member, at) => members.indexOf(member) !== at);
  if (twice !== undefined) throw invalid(`Member "${twice}" appears twice; list each member once.`, { member: twice });
}

function validateVotes({ votes, need }: Weighted): void {
  unique(Object.keys(votes));
  for (const [member, count] of Object.entries(votes)) {
    if (!Number.isSafeInteger(count) || count < 0)
      throw invalid(`Member "${member}" has ${count} votes; use an integer of at least 0.`, { member });
  }
  const all = Object.values(votes).reduce((sum, count) => sum + count, 0);
  if (!Number.isSafeInteger(need) || need < 1 || need > all)
    throw invalid(`A quorum cannot need ${need} votes; use an integer from 1 to ${all}, the number of all votes.`);
}

function validateGrid({ rows, take }: Grid): void {
  unique(rows.flat());
  const width = rows[0]?.length ?? 0;
  const isGrid = rows.every(
    ({ length }, at) => length === width || (at === rows.length - 1 && 0 < length && length < width),
  );
  if (!isGrid) throw invalid('All rows of a grid must have the same length; only the last one can be shorter.');
  if (!['cross', 'row', 'column'].includes(take))
    throw invalid(`Unknown "take" value "${take}" of a grid; use cross, row or column.`);
}
