import type { KvMembers } from '@synod/kv/internal';
import type { NodeMembership } from './managed-cluster.ts';

interface ReportsOptions {
  readonly names: () => readonly string[];
  /** Prints a progress message. */
  readonly tell: (text: string) => void;
  /** Called when a majority of nodes agrees on a leader. */
  readonly led: () => void;
}

/** Tracks the leader and the members, as the running nodes report them. */
export class NodeReports {
  readonly #options: ReportsOptions;
  /** The leader from the view of each running node. */
  readonly #leaders = new Map<string, string | null>();
  /** The members from the view of each running node. */
  readonly #views = new Map<string, KvMembers>();
  readonly #elected: ((leader: string) => void)[] = [];
  /** The latest node that led, and its term. */
  #latest = { node: '', term: 0 };
  /** The members from the view of the latest leader. */
  #members: KvMembers | undefined;

  constructor(options: ReportsOptions) {
    this.#options = options;
  }

  /** The voters, or all nodes until a leader has reported the members. */
  get voters(): readonly string[] {
    return this.#members?.voters ?? this.#options.names();
  }

  membershipOf(node: string): NodeMembership | null {
    if (!this.#members) return null;
    if (this.#members.voters.includes(node)) return 'voter';
    return this.#members.learners.includes(node) ? 'learner' : 'joining';
  }

  /** The leader that a majority of nodes agrees on. */
  get leader(): string | undefined {
    const { voters } = this;
    const votes = voters.map((voter) => this.#leaders.get(voter));
    return voters.find((name) => votes.filter((leader) => leader === name).length > voters.length / 2);
  }

  /** Resolves with the leader as soon as a majority of nodes agrees on it. */
  elected(): Promise<string> {
    const { leader } = this;
    return leader ? Promise.resolve(leader) : new Promise((resolve) => this.#elected.push(resolve));
  }

  recordLeader(node: string, leader: string | null, term: number): void {
    this.#leaders.set(node, leader);
    if (leader === node && term > this.#latest.term) {
      this.#latest = { node, term };
      this.#options.tell(`${node} became leader of term ${term}`);
      // Use a new leader's member list only if none is known yet: it may be outdated, and the leader reports later
      // changes anyway.
      if (!this.#members) this.#adopt(this.#views.get(node));
    }
    this.#checkElected();
  }

  recordMembers(node: string, members: KvMembers): void {
    this.#views.set(node, members);
    // An empty voter list means that the node is waiting to be added.
    if (members.voters.length === 0)
      this.#options.tell(`${node} has no data; it votes once the others have given it all`);
    else if (node === this.#latest.node && this.#leaders.get(node) === node) this.#adopt(members);
    this.#checkElected();
  }

  /** Discards the reports of a node that is down. */
  forget(node: string): void {
    this.#leaders.delete(node);
    this.#views.delete(node);
  }

  /** Notifies the waiting callers if a majority agrees on a leader. */
  #checkElected(): void {
    const { leader } = this;
    if (!leader) return;
    this.#options.led();
    for (const resolve of this.#elected.splice(0)) resolve(leader);
  }

  /** Stores the latest leader's view of the members, and prints the changes. */
  #adopt(members: KvMembers | undefined): void {
    const { names, tell } = this.#options;
    const before = this.#members;
    this.#members = members;
    if (!members) return;
    for (const node of members.voters.filter((voter) => !names().includes(voter)))
      tell(`${node} is a member, but does not run here; start it with "synod member add ${node}"`);
    if (before) for (const text of changesOf(before, members)) tell(text);
  }
}

/** Describes how members have changed. */
function changesOf(before: KvMembers, { voters, learners }: KvMembers): readonly string[] {
  const isNew = (list: readonly string[], earlier: readonly string[]) => list.filter((node) => !earlier.includes(node));
  const joined = isNew(learners, before.learners).map((node) =>
    before.voters.includes(node)
      ? `${node} came back without its data; it votes again once it has all`
      : `${node} joined as a learner`,
  );
  const left = isNew([...before.voters, ...before.learners], [...voters, ...learners]);
  return [
    ...joined,
    ...isNew(voters, before.voters).map((node) => `${node} votes`),
    ...left.map((node) => `${node} is no longer a member`),
  ];
}
