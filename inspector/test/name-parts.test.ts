import { expect, it } from 'vitest';
import { nameParts, wrappingParts } from '../page/ui/name-parts.ts';

it.for([
  { 'notificationMachine-2': 'no…-2', 'notificationMachine-3': 'no…-3', notificationMachine: 'no…Ma…' },
  { 'user.profile.loaded': 'us….p….l…', 'user.profile.failed': 'us….p….f…', 'user.settings.loaded': 'us….s…' },
  { order000000123: 'or…3', order000000124: 'or…4' },
  { 'reaction😀': 're…😀', 'reaction😁': 're…😁' },
])('the shortest form of a name keeps its differences from the others: %j', (expected) => {
  const names = Object.keys(expected);
  for (const [name, shortest] of Object.entries(expected)) {
    const parts = nameParts(name, names);
    expect(parts.map(({ text }) => text).join('')).toBe(name);
    expect(parts.map(({ text, kept }) => (text.length > kept ? `${text.slice(0, kept)}…` : text)).join('')).toBe(
      shortest,
    );
  }
});

it('a path wraps at its dots, and only a long identifier between its words', () => {
  expect(wrappingParts('preCommit.waitingForAcknowledgements').join('|')).toBe(
    'preCommit.|waiting|For|Acknowledgements',
  );
  expect(wrappingParts('0.25')).toEqual(['0.25']);
});
