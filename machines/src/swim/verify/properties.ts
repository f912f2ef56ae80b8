import type { NodeView, Property } from '@synod/protocol';
import { describeFirstPair } from '../../_shared/evidence.ts';
import { compareClaims, isUp } from '../claims.ts';
import type { SwimContext } from '../context.ts';
import { retransmitLimit } from '../rumors.ts';

type View = NodeView<SwimContext>;

/** The properties of SWIM, which hold in every state. */
export const swimProperties: readonly Property<SwimContext>[] = [
  {
    name: 'Own Incarnation',
    about: 'Only a member itself raises its incarnation number.',
    source: '§4.2: the incarnation number of a member can only be incremented by itself',
    kind: 'always',
    holds: (nodes) => {
      const own = new Map(nodes.map(({ node, context }) => [node, context.incarnation]));
      return nodes.every(({ context }) =>
        context.members.every(({ node, incarnation }) => incarnation <= (own.get(node) ?? Number.POSITIVE_INFINITY)),
      );
    },
    evidence: (nodes) =>
      describeFirstPair(nodes, ({ actor, context }, other) => {
        const held = context.members.get(other.node)?.incarnation ?? 0;
        const own = other.context.incarnation;
        return (
          held > own && {
            summary: `${actor} lists ${other.node} with incarnation ${held}, but ${other.node} has only reached ${own}.`,
            facts: [
              { actor, label: `incarnation listed for ${other.node}`, value: held, isWrong: true },
              { actor: other.actor, label: 'own incarnation', value: own },
            ],
          }
        );
      }),
  },
  {
    name: 'News Only',
    about: 'A member never replaces what it knows of another with an older claim.',
    source: '§4.2: which message overrides which',
    kind: 'step',
    holds: (before: View, after: View) =>
      before.context.members === after.context.members ||
      before.context.members.every((held) => {
        const next = after.context.members.get(held.node);
        return next === undefined ? !isUp(held) : compareClaims(next, held) >= 0;
      }),
  },
  {
    name: 'Suspected First',
    about: 'A member declares another dead only after it has suspected it.',
    source: '§4.2: a member is declared failed where its suspicion ended without a refutation',
    kind: 'step',
    holds: (before: View, after: View) =>
      before.context.members === after.context.members ||
      after.context.members.every(({ node, status }) => {
        const held = before.context.members.get(node)?.status;
        return status !== 'dead' || held === 'dead' || held === 'suspect';
      }),
  },
  {
    name: 'Self Alive',
    about: 'A member lists itself as alive in its current incarnation, unless it has left.',
    source: '§4.2: a member refutes what is said of it',
    kind: 'always',
    holds: (nodes) =>
      nodes.every(({ node, context }) => {
        const own = context.members.get(node);
        return (
          own !== undefined &&
          own.incarnation === context.incarnation &&
          (own.status === 'alive' || own.status === 'left')
        );
      }),
  },
  {
    name: 'Retransmit Limit',
    about: 'A member passes each update on only a limited number of times.',
    source: '§4.1: each update is piggy-backed λ log n times at most',
    kind: 'always',
    holds: (nodes) =>
      nodes.every(({ context: { rumors, settings, members } }) => {
        // Count all members ever known, because the limit shrinks with the group while past transmissions remain.
        const limit = retransmitLimit({ settings, size: members.size });
        return rumors.every(({ sent }) => sent < Math.max(1, limit));
      }),
  },
  {
    name: 'Independent Confirmations',
    about: 'Each member counts at most once among those that confirm a suspicion.',
    source: 'Lifeguard §IV-B',
    kind: 'always',
    holds: (nodes) =>
      nodes.every(({ context }) =>
        context.suspicions.every(({ confirmations }, node) => {
          const held = context.members.get(node);
          const accusers = held?.status === 'suspect' ? [held.by, ...confirmations] : confirmations;
          return new Set(accusers).size === accusers.length;
        }),
      ),
  },
  {
    name: 'Suspicion Has An End',
    about: 'Every suspected member has a running suspicion timeout, and no other member does.',
    source: '§4.2',
    kind: 'always',
    holds: (nodes) =>
      nodes.every(
        ({ context: { members, suspicions } }) =>
          suspicions.every((_, node) => members.get(node)?.status === 'suspect') &&
          members.every(({ status, node }) => status !== 'suspect' || suspicions.has(node)),
      ),
  },
];
