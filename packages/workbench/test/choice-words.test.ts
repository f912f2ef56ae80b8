import { expect, it } from 'vitest';
import { choiceLabel } from '../src/labs/choice-words.ts';

it('choiceLabel gives the same label for the delivery and the loss of a message', () => {
  const message = 'RequestVote{last:{index:0,term:0},term:1}';
  const words = 'n1 → n2 RequestVote, term 1, last {index:0,term:0}';
  expect(choiceLabel(`raft@n2 receives ${message} from raft@n1`)).toBe(words);
  expect(choiceLabel(`${message} from raft@n1 to raft@n2 is lost`)).toBe(words);
});
