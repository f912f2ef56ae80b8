import type { OwnerHealth, OwnershipMember } from '@synod/machines/internal/shard-ownership';
import { isSynodError } from '@synod/protocol';
import { describeError } from '@synod/statechart/internal';
import type { EntitySettings } from '../settings/settings.ts';
import { hasNoTransport } from '../values/ids.ts';
import { askInstance, isHostMember, requestActorOf } from './members.ts';
import { ANSWER_MS, type ContactProbe } from './questions.ts';

/** After these parts of a lease without contact, a member is probed, and counts as cut off. */
const PROBE_AFTER = 0.3;
const CUT_AFTER = 0.8;

/** The shortest time between two probes of a member, in milliseconds. */
const PROBE_PAUSE_MS = 250;

interface Contact {
  member: OwnershipMember;
  wasReached: boolean;
  /**
   * How long the member has sent heartbeats without reaching this instance.
   * So a member that has crashed never counts as cut off.
   */
  apartMs: number;
  /** The clock times up to which `apartMs` is counted, of its last probe, and of the last probe to it. */
  countedAt: number;
  heardAt: number;
  probedAt: number;
  /** Why the last probe failed. */
  problem: string;
}

/** Finds out which hosts can reach this one. It follows the heartbeats, and needs neither timers nor the store. */
export class HostContacts {
  readonly #settings: EntitySettings;
  readonly #changed: () => void;
  #members: readonly OwnershipMember[] = [];
  /** By the id of the host. */
  #contacts = new Map<string, Contact>();

  constructor(settings: EntitySettings, changed: () => void) {
    this.#settings = settings;
    this.#changed = changed;
  }

  /** Whether this instance has no transport, and another host has one. */
  get isIsolated(): boolean {
    return hasNoTransport(this.#settings.instance) && [...this.#contacts.keys()].some((id) => !hasNoTransport(id));
  }

  get verdicts(): OwnerHealth['contacts'] {
    return Object.fromEntries(
      this.#members.flatMap(({ id }) => {
        const contact = this.#contacts.get(id);
        const verdict = contact ? this.#verdictOn(contact) : 'ignored';
        return verdict && id !== this.#settings.instance ? [[id, verdict]] : [];
      }),
    );
  }

  /** Describes a host that is cut off from this one. */
  get problem(): string | undefined {
    const { member, problem } = [...this.#contacts.values()].find((each) => this.#isCut(each)) ?? {};
    if (!member) return undefined;
    if (member.node === this.#settings.system.node)
      return `Another running process has the node name ${member.node}; give each process its own.`;
    return `It has no contact with ${member.node}: ${problem} Check the option url, the network, and the keys and rules of both.${this.#settings.transportAdvice}`;
  }

  /** Call it with the members of each answer of the store. */
  follow(members: readonly OwnershipMember[]): void {
    const { clock, instance } = this.#settings;
    const now = clock.now();
    const before = this.#contacts;
    this.#members = members;
    this.#contacts = new Map();
    for (const member of members) {
      if (member.id === instance || !isHostMember(member)) continue;
      if (hasNoTransport(member.id) && !hasNoTransport(instance)) continue;
      const contact = before.get(member.id) ?? {
        ...{ member, wasReached: false, apartMs: 0, problem: 'it does not answer.' },
        ...{ countedAt: now, heardAt: -Infinity, probedAt: -Infinity },
      };
      if (member.heartbeat !== contact.member.heartbeat) {
        // The limit keeps a pause or an outage of the store from counting.
        contact.apartMs += Math.min(now - contact.countedAt, PROBE_AFTER * this.#leaseWith(contact));
        contact.countedAt = now;
      }
      contact.member = member;
      this.#contacts.set(member.id, contact);
    }
  }

  /** Call it once the transport has the members' addresses. */
  probe(): void {
    const { clock, system } = this.#settings;
    for (const contact of this.#contacts.values()) {
      const isDue = !contact.wasReached || contact.apartMs >= PROBE_AFTER * this.#leaseWith(contact);
      if (!isDue || contact.member.node === system.node || clock.now() < contact.probedAt + PROBE_PAUSE_MS) continue;
      contact.probedAt = clock.now();
      this.#call(contact).catch((error: unknown) => {
        contact.problem = isSynodError(error, 'ASK_TIMEOUT') ? 'it does not answer.' : describeError(error);
      });
    }
  }

  /** Answers a probe, also from a host that is too new to be in this instance's table. */
  async answer({ type, caller, receiver }: ContactProbe, node: string): Promise<boolean> {
    const { instance, clock } = this.#settings;
    if (type === 'echo' || receiver !== instance) return receiver === instance;
    const listed = this.#contacts.get(caller);
    const contact = listed?.member.node === node ? listed : undefined;
    if (contact) contact.heardAt = clock.now();
    const echo = await this.#ask('echo', { id: caller, node }).catch((error: unknown) => error);
    // A refusal shows that the caller gets this instance's answers.
    if (contact && (echo === true || isSynodError(echo, 'ACTOR_FORBIDDEN'))) this.#reached(contact);
    return echo === true;
  }

  async #call(contact: Contact): Promise<void> {
    if ((await this.#ask('call', contact.member)) === true) this.#reached(contact);
    else contact.problem = `its requests do not reach the actor ${requestActorOf(this.#settings)} here.`;
  }

  #ask(type: ContactProbe['type'], { id, node }: Pick<OwnershipMember, 'id' | 'node'>): Promise<unknown> {
    const question: ContactProbe = { type, caller: this.#settings.instance, receiver: id };
    return askInstance(this.#settings, node, question, type === 'call' ? 2 * ANSWER_MS : ANSWER_MS);
  }

  #reached(contact: Contact): void {
    const isNews = this.#verdictOn(contact) !== 'open';
    Object.assign(contact, { wasReached: true, apartMs: 0, countedAt: this.#settings.clock.now() });
    if (isNews) this.#changed();
  }

  /** The longer of both leases. A very short one would make a busy host look cut off. */
  #leaseWith({ member }: Contact): number {
    return Math.max(member.leaseMs, this.#settings.leaseMs, ANSWER_MS);
  }

  #isCut(contact: Contact): boolean {
    return contact.apartMs >= CUT_AFTER * this.#leaseWith(contact);
  }

  #verdictOn(contact: Contact): OwnerHealth['contacts'][string] | undefined {
    const { wasReached, heardAt } = contact;
    if (!this.#isCut(contact)) return wasReached ? 'open' : undefined;
    return this.#settings.clock.now() - heardAt < (CUT_AFTER - PROBE_AFTER) * this.#leaseWith(contact)
      ? 'oneWay'
      : 'cut';
  }
}
