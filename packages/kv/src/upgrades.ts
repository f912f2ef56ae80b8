import { type Address, actorOf, address, SynodError } from '@synod/protocol';
import type { Members } from '@synod/replicated/internal/replica';
import type { Clock, System } from '@synod/runtime';
import type { KvCommand } from './commands.ts';
import { kvStore } from './store.ts';

/** How long a member may take to answer, and the pause before the next probe, in milliseconds. */
const ANSWER_MS = 500;
const REST_MS = 1_000;

/** Probes: every version supports `EARLY`; only versions with transactions and leases support `LATE`. */
const EARLY: KvCommand = { type: 'get', key: 'version' };
const LATE: KvCommand = { type: 'lease.get', id: 1 };

/** Whether a command enters the log, and an earlier version would apply it wrongly. */
export const needsUpgrade = (command: KvCommand): boolean =>
  command.type === 'put'
    ? command.lease !== undefined || command.ttlMs !== undefined
    : command.type !== 'delete' && !kvStore.isRead?.(command);

interface Member {
  version: 'unknown' | 'early' | 'late';
  askedAt: number;
  /** Resolves when the first probe is answered or times out. */
  readonly first: Promise<void>;
}

export interface UpgradeGateOptions {
  readonly system: Pick<System, 'ask' | 'node'>;
  readonly clock: Clock;
  /** This node's Raft actor. */
  readonly self: Address;
  readonly members: () => Members;
}

/**
 * Keeps commands out of the log while a member's version does not support them. That member would accept the entry
 * from its leader and diverge. Old versions report no version number, so probes detect them: they drop unknown
 * requests and answer known ones.
 */
export class UpgradeGate {
  readonly #parts: UpgradeGateOptions;
  readonly #members = new Map<string, Member>();

  constructor(parts: UpgradeGateOptions) {
    this.#parts = parts;
  }

  /**
   * A member that has never answered blocks nothing: a store must work without it. @throws SynodError
   * `KV_UPGRADE_PENDING`.
   */
  async check(): Promise<void> {
    const { voters, learners } = this.#parts.members();
    const others = [...voters, ...learners].filter((node) => node !== this.#parts.system.node);
    await Promise.all(others.map((node) => this.#poll(node)));
    const early = others.filter((node) => this.#members.get(node)?.version === 'early');
    if (early.length > 0) throw upgradePending(early);
  }

  #poll(node: string): Promise<void> | undefined {
    const askedAt = this.#parts.clock.now();
    const member = this.#members.get(node);
    if (!member) {
      const first = this.#ask(node);
      this.#members.set(node, { version: 'unknown', askedAt, first });
      return first;
    }
    if (member.version === 'late' || askedAt < member.askedAt + REST_MS) return member.first;
    member.askedAt = askedAt;
    const asked = this.#ask(node);
    return member.version === 'early' ? asked : undefined;
  }

  async #ask(node: string): Promise<void> {
    const { system, self } = this.#parts;
    const answers = (command: KvCommand) => {
      const request = { type: 'ClientRequest', clientId: 0, sequenceNum: 0, answeredBelow: 0, command };
      return system.ask(address(actorOf(self), node), request, { timeoutMs: ANSWER_MS }).then(
        () => true,
        () => false,
      );
    };
    const [late, early] = await Promise.all([answers(LATE), answers(EARLY)]);
    const member = this.#members.get(node) as Member;
    // The first message may have been lost.
    if (late || early) member.version = late || (await answers(LATE)) ? 'late' : 'early';
  }
}

const upgradePending = (nodes: readonly string[]) =>
  new SynodError(
    'KV_UPGRADE_PENDING',
    `Transactions, leases, expiring keys and deletes by prefix need this version on all nodes; nothing was written. Upgrade ${nodes.join(', ')}.`,
    { details: { nodes } },
  );
