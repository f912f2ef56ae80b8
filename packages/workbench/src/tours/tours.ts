import type { Tour } from '@synod/inspector';

// A tour's code is loaded on demand.
const raft = async () => (await import('./cluster.ts')).raftStage();

const killTheLeader: Tour = {
  id: 'kill-the-leader',
  title: 'Kill the leader',
  about: 'Five Raft servers run here. Kill their leader, and see how the others elect a new one.',
  open: raft,
  steps: [
    {
      text: 'These five servers run Raft, for you alone. Each chip sits in the state of its server. The leader sends heartbeats, and the others follow it.',
      view: 'charts',
      side: 'story',
      button: 'Kill the leader',
      action: { control: 'kill' },
    },
    {
      text: 'The heartbeats have stopped. The first follower whose election timeout ends asks for votes. The red band on the timeline is the time without a leader.',
      button: 'Go to the election',
      action: { show: 'outage' },
    },
    {
      text: 'This is the election, up to the moment at which the new leader had its majority. Each arrow is a message. Click any line of the story to go to its moment.',
      view: 'spacetime',
      button: 'Restart the old leader',
      action: { control: 'restart' },
    },
    {
      text: 'The old leader comes back with what its disk kept, hears of the later term and follows. Try killing three servers: two are no majority, so nobody leads.',
      view: 'charts',
    },
  ],
};

const splitTheCluster: Tour = {
  id: 'split-the-cluster',
  title: 'Split the cluster',
  about: 'Cut the leader off from the majority. See which side goes on, and why that is safe.',
  open: raft,
  steps: [
    {
      text: 'Five Raft servers, and the messages between them. A partition kills nobody: it only keeps some from hearing the others.',
      view: 'topology',
      side: 'story',
      button: 'Cut off the leader',
      action: { control: 'isolate' },
    },
    {
      text: 'The old leader reaches no majority, so it cannot commit anything, and soon steps down. The others hear no heartbeats and elect a leader of a later term.',
      button: 'Show their states',
    },
    {
      text: 'Each side knows only what it hears. That is safe: any two majorities share a server, and a server votes once in a term.',
      view: 'charts',
      button: 'Heal the network',
      action: { control: 'heal' },
    },
    {
      text: 'The old leader hears of the later term and follows the new one. To split the cluster your own way, draw a line between the servers.',
      view: 'topology',
    },
  ],
};

const threePhaseCommit: Tour = {
  id: 'three-phase-commit',
  title: 'Why three-phase commit fails in a partition',
  about: 'The model checker finds a run in which one process commits and another aborts. Follow it step by step.',
  open: async () =>
    (await import('./counterexample.ts')).counterexampleStage('three-phase-commit', { partition: true, nodes: 2 }),
  steps: [
    {
      text: 'The model checker has just found this run. All processes must decide alike, and here two do not. Time runs downwards, and each arrow is a message.',
      button: 'Show the message that matters',
      action: { show: 'message' },
    },
    {
      text: 'All have voted yes, and the coordinator sends PreCommit. A participant that has it will commit, and one that lacks it may abort.',
      button: 'Show the partition',
      action: { show: 'fault' },
    },
    {
      text: 'The network splits while PreCommit is on its way. Three-phase commit takes a process that is silent for one that has crashed.',
      button: 'Show the first decision',
      action: { show: 'earlier' },
    },
    {
      text: 'One side takes the silence for a crash and decides with what it knows.',
      button: 'Show the second decision',
      action: { show: 'later' },
    },
    {
      text: 'The other side knows something else and decides the opposite. A timeout cannot tell a crash from a partition; a quorum can. See: synod check 3pc --model quorum-partition',
    },
  ],
};

const paxosBug: Tour = {
  id: 'paxos-bug',
  title: 'Find the bug in this Paxos',
  about: 'One rule of this Paxos is wrong, and the model checker has a run that shows it. Can you tell which?',
  open: async () =>
    (await import('./counterexample.ts')).counterexampleStage('paxos', {
      model: 'agreement',
      mutant: 'ignores-accepted',
    }),
  steps: [
    {
      text: 'Paxos must never choose a second value. This one is about to. Exactly one step of this run breaks a rule of the paper.',
      button: 'Start from the beginning',
      action: { show: 'start' },
      hidesWhy: true,
    },
    {
      text: 'Read the story, or walk through it with Next above. Compare what each proposer is told with what it then proposes.',
      button: 'Give me a hint',
      hidesWhy: true,
    },
    {
      text: 'Hint: a promise may report a value that the acceptor has accepted before. What must the proposer do with it? The links § lead to the paper.',
      button: 'Show the answer',
      action: { show: 'later' },
      hidesWhy: true,
    },
    {
      text: 'The second proposer was told of an accepted value and proposed its own. Rule P2c of §2.2 makes it propose the value of the highest ballot reported. For more: synod mutants paxos',
    },
  ],
};

const yourOwnApp: Tour = {
  id: 'your-own-app',
  title: 'Your own app',
  about: 'Any XState v5 machine gets a live chart and a story. Try a small shop, then connect yours with two lines.',
  open: async () => (await import('./app.ts')).appStage(),
  steps: [
    {
      text: 'This checkout is a plain XState machine that runs now. The page can send it events.',
      view: 'charts',
      side: 'story',
      button: 'Send ADD',
      action: { send: 'ADD' },
    },
    { text: 'The story says what the event has changed. Now pay.', button: 'Send PAY', action: { send: 'PAY' } },
    {
      text: 'A timer runs, and then the bank declines. The story quotes the description of that transition. Wait for it, then try again.',
      button: 'Send PAY again',
      action: { send: 'PAY' },
    },
    {
      text: 'To see your own app here, add these lines to it. The command synod inspect prints the address.',
      code: `import { createSynodInspector } from '@synod/inspector/xstate';
createActor(machine, { inspect: createSynodInspector({ url }) }).start();`,
    },
  ],
};

/** The guided tours of the inspector's start page. */
export const TOURS: readonly Tour[] = [killTheLeader, splitTheCluster, threePhaseCommit, paxosBug, yourOwnApp];
