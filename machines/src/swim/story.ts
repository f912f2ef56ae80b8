import type { StoryView } from '@synod/protocol';

// The sentences with which the inspector narrates a run.

export const story: StoryView = {
  papers: {
    '§': 'https://www.cs.cornell.edu/projects/Quicksilver/public_pdfs/SWIM.pdf',
  },
  steps: {
    '> member': 'is a member of the group',
    '> leaving': 'leaves the group and says so',
    '> indirect': 'gets no answer [from {probe.target} ]to its ping[ and asks {*probe.asked} to try] (§3.1)',
    'indirect > answered': 'learns[ from {from}] that {probe.target} is alive after all (§3.1)',
    suspectTarget: 'has heard nothing of {before.probe.target} for a whole period and suspects it (§4.2)',
    declareDead: 'declares {event.node} dead, as nobody has refuted the suspicion (§4.2)',
    learn: 'refutes what {from} reports about it: it is alive, in the new incarnation {incarnation} (§4.2)',
  },
  changes: { suspectTarget: 'members', declareDead: 'members', learn: 'incarnation' },
  emits: {
    memberChanged: 'notes in its member list: {event.member.node} is {event.member.status}[, and was {event.before}]',
  },
  routine: {
    message: 'Ping',
    name: 'ping',
  },
  routineSteps: { '> direct': 'pings {probe.target}' },
};
