import { crossOf } from './quorum.ts';
import { type Node, squareGrid } from './system.ts';

/**
 * Perfect difference sets (Singer 1938), by the number of members n = K(K − 1) + 1: each number from 1 to n − 1 is the
 * difference of exactly one pair, modulo n. Shifted n times, a set gives the lines of a finite projective plane.
 */
const DIFFERENCES: ReadonlyMap<number, readonly number[]> = new Map(
  [
    [0],
    [0, 1],
    [0, 1, 3],
    [0, 1, 3, 9],
    [0, 1, 4, 14, 16],
    [0, 1, 3, 8, 12, 18],
    [0, 1, 3, 13, 32, 36, 43, 52],
    [0, 1, 3, 7, 15, 31, 36, 54, 63],
    [0, 1, 3, 9, 27, 49, 56, 61, 77, 81],
  ].map((set) => [set.length * (set.length - 1) + 1, set]),
);

/**
 * Returns each member's request set for Maekawa's algorithm. Each set includes its owner, and any two sets intersect.
 * They have K members if there is a known projective plane of n = K(K − 1) + 1 members, up to 91; otherwise up to 2√n
 * − 1, a row and a column of a grid. Maekawa, *A √N Algorithm for Mutual Exclusion in Decentralized Systems* (1985).
 * @throws QuorumError `QUORUM_INVALID` when the list is empty or contains a member twice.
 */
export function requestSets(members: readonly Node[]): ReadonlyMap<Node, readonly Node[]> {
  const grid = squareGrid(members);
  const differences = DIFFERENCES.get(members.length);
  const setOf = (member: Node, at: number): readonly Node[] =>
    differences?.map((distance) => members[(at + distance) % members.length] as Node).sort() ?? crossOf(grid, member);
  return new Map(members.map((member, at) => [member, setOf(member, at)]));
}
