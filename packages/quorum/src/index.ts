export { QuorumError } from './error.ts';
export { disjointQuorums, intersects, type ReadWrite, readWrite } from './intersection.ts';
export { crossOf, isQuorum, quorumsOf } from './quorum.ts';
export { requestSets } from './request-sets.ts';
export { type HashRing, hashRing, ownerOf, replicasOf, sharesOf, withNode, withoutNode } from './ring.ts';
export { anyOf, grid, joint, majority, type QuorumSystem, squareGrid, validate, weighted } from './system.ts';
