import { validateMessage } from '@synod/protocol/internal/host';
import { expect, it } from 'vitest';
import { keyValue } from '../../_shared/replicated/index.ts';
import { raft } from '../protocol.ts';

it('a server ignores unknown fields of a message, and keeps those of its entries', () => {
  const more = { addedLater: 1 };
  const numbers = { clientId: 1, sequenceNum: 1, answeredBelow: 1 };
  const disk = { id: 1, starts: 1, nonce: 1, ...more };
  const entries = [
    { kind: 'noop', term: 1, ...more },
    { kind: 'session', term: 1, ...more },
    { kind: 'command', term: 1, ...numbers, command: null, check: { schema: 's', ...more }, ...more },
    { kind: 'configuration', term: 1, voters: { 'raft@n1': disk }, learners: {}, ...more },
  ];
  const known = { type: 'AppendEntries', term: 1, prevLogIndex: 0, prevLogTerm: 0, entries, leaderCommit: 0 };
  expect(validateMessage(raft(keyValue), { ...known, ...more })).toEqual({ message: known });
});
