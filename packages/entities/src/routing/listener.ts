import type { OwnershipMember } from '@synod/machines/internal/shard-ownership';
import { nodeOf, SynodError } from '@synod/protocol';
import { startRequestHandler } from '@synod/replicated/internal/request-handler';
import { describeError } from '@synod/statechart/internal';
import { packChanges } from '../changes/feed.ts';
import type { HostContacts } from '../hosts/contacts.ts';
import { askInstance, isHostMember, requestActorOf } from '../hosts/members.ts';
import type { Ownership } from '../hosts/ownership.ts';
import { batchAnswerMs, type ChangesQuestion, type EntityBundle, entityQuestionSchema } from '../hosts/questions.ts';
import type { EntityServer } from '../owner/shards/server.ts';
import { type EntityResult, LONG_POLL_MS, packResults, readBatch, type SentBatch } from '../requests/requests.ts';
import { awaitingVersion, needsRetry, notHandled, versionNeededFor } from '../requests/results.ts';
import { MAX_REQUEST_AGE_MS } from '../row/state.ts';
import type { EntitySettings } from '../settings/settings.ts';
import { rowIdOf, shardOfRow } from '../values/ids.ts';
import { BundleResults, CallerTries } from './tries.ts';

/** The most bundles of unknown callers that are remembered between two sweeps. */
const MAX_UNKNOWN = 2_000;

/** The time between two sweeps for callers that are gone, in milliseconds. */
const SWEEP_MS = 60_000;

/** A refusal that does not say whether a copy of the question was handled. */
const refusal = (text: string) => new SynodError('ENTITY_UNREACHABLE', text);

/**
 * Accepts the batches of other instances. Only those that the ownership table lists may call, and not every node that
 * the transport admits, such as a web page.
 */
export class EntityListener {
  readonly #settings: EntitySettings;
  readonly #server: EntityServer;
  readonly #ownership: Ownership;
  readonly #unknownCaller: string;
  /** By the caller's node and id. */
  readonly #callers = new Map<string, CallerTries>();
  #members = new Map<string, OwnershipMember>();
  #unknown = 0;
  #sweptAt = 0;

  constructor(settings: EntitySettings, server: EntityServer, ownership: Ownership) {
    this.#settings = settings;
    this.#server = server;
    this.#ownership = ownership;
    this.#unknownCaller = `${settings.system.node} does not know this instance.`;
    ownership.table$.subscribe(({ members }) => {
      this.#members = new Map(members.map((member) => [member.id, member]));
      this.#sweep();
    });
  }

  listen(contacts: HostContacts): Promise<{ stop(): Promise<void> }> {
    const { system } = this.#settings;
    return startRequestHandler(system, requestActorOf(this.#settings), entityQuestionSchema, (question, from) => {
      if (question.type === 'bundle') return this.#answerBundle(question, nodeOf(from));
      if (question.type === 'changes') return this.#answerChanges(question, nodeOf(from));
      return contacts.answer(question, nodeOf(from));
    });
  }

  /** A client stays known after the table has dropped it, for as long as `#callers` has it. */
  #recognise(caller: string, node: string) {
    const key = `${node} ${caller}`;
    const member = this.#members.get(caller);
    const tries = this.#callers.get(key) ?? new CallerTries();
    if (member?.node === node) tries.isClient = !isHostMember(member);
    const isKnown = tries.isClient || member?.node === node;
    if (!isKnown) this.#ownership.refresh();
    return { key, tries, isKnown };
  }

  async #answerChanges({ after, caller, receiver }: ChangesQuestion, node: string): Promise<Uint8Array> {
    const { key, tries, isKnown } = this.#recognise(caller, node);
    if (!isKnown || receiver !== this.#settings.instance) throw refusal(this.#unknownCaller);
    this.#callers.set(key, tries);
    tries.usedAt = this.#settings.clock.now();
    return packChanges(this.#server, after);
  }

  #answerBundle(bundle: EntityBundle, sender: string): Promise<unknown> {
    const { system, instance, clock } = this.#settings;
    const { caller, batches, tokens, version, continues, origin = sender } = bundle;
    if (origin !== sender && ![...this.#members.values()].some(({ node }) => node === sender))
      throw refusal(this.#unknownCaller);
    const { key, tries, isKnown } = this.#recognise(caller, origin);
    if (!isKnown && (bundle.owner !== instance || ++this.#unknown > MAX_UNKNOWN)) throw refusal(this.#unknownCaller);
    this.#callers.set(key, tries);
    tries.usedAt = clock.now();
    if (bundle.owner !== instance) return this.#relay(bundle, sender);
    // An answer to a copy could overtake the true one.
    if (!tries.admit(bundle)) return new Promise(() => {});
    if (continues !== undefined)
      return tries.seen.get(continues)?.take() ?? Promise.reject(refusal('The results are gone.'));
    // The caller may have repeated an overtaken try, and reported the refusal of that repeat.
    if (!isKnown || batches.length === 0 || bundle.number < tries.latest) {
      const reason = isKnown ? 'a later request has overtaken it.' : this.#unknownCaller;
      return Promise.resolve(batches.map((batch, index) => [index, packResults(notHandled(batch, reason))]));
    }
    tries.latest = bundle.number;
    const results = new BundleResults(batches.length, this.#settings.internals.host.later);
    tries.seen.set(bundle.number, results);
    const failed = (error: unknown) => system.failed(requestActorOf(this.#settings), error);
    for (const [index, batch] of batches.entries())
      this.#handle(batch, version, tokens[index] ?? 0)
        .then((handled) => results.add(index, this.#pack(handled)))
        .catch(failed);
    return results.take();
  }

  async #relay(bundle: EntityBundle, origin: string): Promise<unknown> {
    const { node } = this.#settings.system;
    const owner = this.#members.get(bundle.owner);
    if (!owner || owner.node === node || bundle.origin) throw refusal(`Another instance runs on ${node}.`);
    const mayWait = bundle.continues !== undefined || bundle.batches[0]?.requests[0]?.operation.type === 'poll';
    const timeoutMs = batchAnswerMs(this.#settings) + (mayWait ? LONG_POLL_MS : 0);
    try {
      return await askInstance(this.#settings, owner.node, { ...bundle, origin }, timeoutMs);
    } catch (error) {
      throw refusal(describeError(error));
    }
  }

  /** `sentFor` is the token that the batch's bundle names. */
  #handle(sent: SentBatch, callerVersion: number, sentFor: number): Promise<EntityResult[]> {
    const { system, shards, version: own } = this.#settings;
    const shard = shardOfRow(rowIdOf(sent.id), shards);
    const token = this.#server.tokenOf(shard);
    if (token !== sentFor) return Promise.resolve(notHandled(sent, `${system.node} does not serve its shard.`));
    const batch = readBatch(sent);
    if (typeof batch === 'string') {
      const why = `its owner ${system.node} does not understand the operation "${batch}"; upgrade Synod there.`;
      return Promise.resolve(notHandled(sent, why));
    }
    const version = versionNeededFor(batch, callerVersion);
    if (version <= own) return new Promise((settle) => this.#server.handle(batch, settle));
    this.#ownership.demand({ shard, token, version });
    return Promise.resolve(awaitingVersion(batch, version));
  }

  #pack(results: EntityResult[]): Uint8Array {
    if (results.some(needsRetry)) this.#ownership.refresh();
    return packResults(results);
  }

  /** Forgets a caller once an entity would refuse its last request as too old. */
  #sweep(): void {
    const now = this.#settings.clock.now();
    if (now < this.#sweptAt + SWEEP_MS) return;
    this.#sweptAt = now;
    this.#unknown = 0;
    for (const [key, { usedAt }] of this.#callers) if (usedAt < now - MAX_REQUEST_AGE_MS) this.#callers.delete(key);
  }
}
