import type { StoryView } from '@synod/protocol';

// The sentences with which the inspector narrates a run.

export const proposerStory: StoryView = {
  papers: {
    '§': 'https://lamport.azurewebsites.net/pubs/paxos-simple.pdf',
  },
  steps: {
    '> decided': 'learns that {chosen} is chosen (§2.3)',
    '> proposing':
      'has promises from a majority and proposes {proposed} in ballot {round}.{self}[: {before.found.value} was reported, so it must adopt a reported value instead of its own, {value}][. {from} has reported {event.accepted.value}] (§2.2)',
    '> preparing': 'asks the acceptors for promises for ballot {round}.{self}[. Its own value is {value}] (§2.2)',
    countPromise: 'gets a promise from {from}[, which has accepted {event.accepted.value} before] (§2.2)',
    '> backingOff':
      'gives up its ballot[, as {from} has promised a higher one][ after {timeout} without enough answers] (§2.4)',
  },
};

export const acceptorStory: StoryView = {
  papers: {
    '§': 'https://lamport.azurewebsites.net/pubs/paxos-simple.pdf',
  },
  steps: {
    promise:
      'promises {from} to accept nothing below ballot {event.ballot.round}.{from}[, and reports that it has accepted {accepted.value}] (§2.2)',
    accept: 'accepts {event.value} in ballot {event.ballot.round}.{from} (§2.2)',
    replyNack: 'refuses {from}, as it has promised ballot {promised.round}.{promised.proposer} (§2.2)',
  },
};

export const learnerStory: StoryView = {
  papers: {
    '§': 'https://lamport.azurewebsites.net/pubs/paxos-simple.pdf',
  },
  steps: {
    '> learned': 'learns that {chosen} is chosen (§2.3)',
  },
};
