/** @module-tag slow */
/** @module-tag upgrade */

import { setTimeout } from 'node:timers/promises';
import { describeBuilds, releasesFrom } from '@synod/test-support/old-build';
import { expect, it, onTestFinished } from 'vitest';
import type { Entities } from '../../src/index.ts';
import { shardOfRow } from '../../src/values/ids.ts';
import { numberedIds } from '../stores/support.ts';
import { type Build, loadOldBuild, NEW_BUILD, RELEASES } from './builds.ts';
import { createDeployment, type Instance, NODES, SHARDS, SHARED_STORES } from './deployment.ts';

const IDS = numberedIds(6, 'journal-');
/** More messages than the new format keeps in an entity's own row. */
const BURST = 180;
const RETRIED = ['ENTITY_TIMEOUT', 'ENTITY_BUSY', 'ENTITY_STORE_UNAVAILABLE', 'SYSTEM_STOPPED'];
const upTo = (count: number) => Array.from({ length: count }, (_, at) => at);

/** Two references to one object. */
type Pair = readonly [{ n: number }, { n: number }];

function pairOf(n: number): Pair {
  const shared = { n };
  return [shared, shared];
}

/** `STEP` also sends its pair to another journal. `BURST` spreads many messages over the entities of a name. */
function journalMachine({ xstate: { assign, enqueueActions, setup }, sendToEntity }: Build) {
  return setup({
    types: {
      context: {} as { steps: number[]; received: Record<string, number[]>; pair: Pair; isShared: boolean },
      events: {} as
        | { type: 'STEP'; pair: Pair; to: string }
        | { type: 'COMPARE' }
        | { type: 'BURST'; name: string; topic: string }
        | { type: 'RECEIVE'; pair: Pair; topic: string },
    },
  }).createMachine({
    context: { steps: [], received: {}, pair: pairOf(0), isShared: false },
    on: {
      STEP: {
        actions: [
          assign(({ context: { steps, pair }, event }) => ({
            steps: [...steps, event.pair[1].n],
            pair: pairOf(pair[1].n + 1),
          })),
          sendToEntity(
            'journal',
            ({ event }) => event.to,
            ({ event }) => ({ type: 'RECEIVE', pair: pairOf(event.pair[0].n), topic: 'steps' }),
          ),
        ],
      },
      COMPARE: { actions: assign({ isShared: ({ context: { pair } }) => pair[0] === pair[1] }) },
      BURST: {
        actions: enqueueActions(({ event: { name, topic }, enqueue }) => {
          for (const n of upTo(BURST / IDS.length))
            for (const id of IDS)
              enqueue(
                sendToEntity(
                  name,
                  id,
                  { type: 'RECEIVE', pair: pairOf(n), topic, padding: 'x'.repeat(200) },
                  { input: null },
                ),
              );
        }),
      },
      RECEIVE: {
        actions: assign(({ context: { received }, event: { topic, pair } }) => ({
          received: { ...received, [topic]: [...(received[topic] ?? []), pair[1].n] },
        })),
      },
    },
  });
}

type Journals = Entities<ReturnType<typeof journalMachine>>;

/** Three instances, and a client for each journal that sends numbered steps through all of them in turn. */
class LoadedApp {
  readonly instances = new Map<string, Instance & { journals: Journals }>();
  /** The number of acknowledged steps of each journal. */
  readonly counts = IDS.map(() => 0);
  readonly #start: (node: string, build: Build) => Promise<Instance>;
  #clients: Promise<unknown> = Promise.resolve();
  /** While `ending`, clients repeat only their open requests. */
  #phase: 'load' | 'ending' | 'over' = 'load';

  constructor(start: (node: string, build: Build) => Promise<Instance>) {
    this.#start = start;
  }

  journals(turn = 0): Journals {
    return [...this.instances.values()][turn % this.instances.size]?.journals ?? expect.fail('no instance');
  }

  async begin(build: Build): Promise<void> {
    await Promise.all(NODES.map((node) => this.#open(node, build)));
    await this.#shared();
    await Promise.all(IDS.map((id) => this.journals().get(id).create()));
    this.#clients = Promise.all(IDS.map((id, at) => this.#runClient(id, at)));
    const ended = this.#clients.catch(() => {});
    onTestFinished(async () => {
      this.#phase = 'over';
      await ended;
    });
    await this.#progress();
  }

  async end(): Promise<void> {
    this.#phase = 'ending';
    await this.#clients;
  }

  async replace(node: string, build: Build): Promise<void> {
    const stopped = this.instances.get(node)?.system.shutdown();
    this.instances.delete(node);
    await stopped;
    await this.#open(node, build);
    await this.#shared();
    await this.#progress();
  }

  /** Creates a journal that `node` owns, and returns its id. */
  async createAt(node: string, prefix: string): Promise<string> {
    const { members, shards } = this.instances.get(node)?.journals.status().ownership ?? expect.fail(node);
    const member = members.find((each) => each.node === node);
    const id = numberedIds(2_000, prefix).find((each) => shards[shardOfRow(each, SHARDS)]?.owner === member?.id);
    const journal = this.journals().get(id as string);
    await journal.create();
    return journal.id;
  }

  async burst(node: string, name: string, topic: string): Promise<string> {
    const sender = this.journals().get(await this.createAt(node, topic));
    await sender.send({ type: 'BURST', name, topic });
    return sender.id;
  }

  async #open(node: string, build: Build): Promise<void> {
    const instance = await this.#start(node, build);
    const journals = await instance.open('journal', journalMachine(build), { leaseMs: 3_000 });
    this.instances.set(node, { ...instance, journals });
  }

  async #shared(): Promise<void> {
    await expect.poll(() => NODES.map((_, at) => this.journals(at).status().shards)).not.toContain(0);
  }

  /** Waits until each journal has taken a step through each instance. */
  async #progress(): Promise<void> {
    const before = [...this.counts];
    const least = () => Math.min(...this.counts.map((count, at) => count - (before[at] as number)));
    await Promise.race([this.#clients, expect.poll(least).toBeGreaterThan(NODES.length)]);
  }

  async #runClient(id: string, at: number): Promise<void> {
    const to = IDS.at(at - 1) as string;
    for (
      let turn = 0, n = 0, isOpen = false;
      this.#phase === 'load' || (this.#phase === 'ending' && isOpen);
      await setTimeout(200)
    ) {
      const send = () =>
        this.journals(turn++)
          .get(id)
          .send({ type: 'STEP', pair: pairOf(n), to }, { key: `${n}` });
      try {
        isOpen = true;
        expect((await send()).context).toMatchObject({ steps: upTo(n + 1), pair: pairOf(n + 1) });
        // The next instance repeats some keys.
        if (n % 5 === 0) await send();
        this.counts[at] = ++n;
        isOpen = false;
      } catch (error) {
        if (!RETRIED.includes((error as { code: string }).code)) throw error;
      }
    }
  }
}

const receivedBy = async (journals: Journals, id: string) => (await journals.get(id).getSnapshot())?.context.received;

describeBuilds('instances of $version under load', RELEASES, (release) => {
  const hasOldSchema = release.version === '0.3.0';
  const hasCurrentSchema = releasesFrom('0.6.0').includes(release);

  it.for(SHARED_STORES)('upgrade and roll back one at a time, on the %s store', async (kind) => {
    const old = await loadOldBuild(release);
    const { start, logs, isSchemaMigrated } = await createDeployment(kind, old);
    const app = new LoadedApp(start);
    const burst = upTo(BURST / IDS.length);
    await app.begin(old);

    // No instance has opened the archive, so the new build stores these messages.
    // After the rollback, the old build must read all that it wrote.
    await app.replace('a', NEW_BUILD);
    const sender = await app.burst('a', 'archive', 'rollback');
    await app.replace('a', old);
    // The request also wakes the sender, which would otherwise try again only after half a minute.
    expect((await app.journals().get(sender).send({ type: 'COMPARE' })).context.pair).toEqual(pairOf(0));
    const archives = await Promise.all(
      [...app.instances.values()].map(({ open }) => open('archive', journalMachine(old))),
    );
    for (const id of IDS) await expect.poll(() => receivedBy(archives[0] as Journals, id)).toEqual({ rollback: burst });
    await Promise.all(archives.map((each) => each.close()));

    await app.burst('a', 'journal', 'old');
    await app.replace('a', NEW_BUILD);
    await app.replace('b', NEW_BUILD);
    await app.burst('b', 'journal', 'mixed');
    expect(await isSchemaMigrated()).toBe(kind.endsWith('postgres') && !hasOldSchema);
    await app.replace('c', NEW_BUILD);
    await expect.poll(isSchemaMigrated).toBe(hasOldSchema ? kind === 'postgres' : kind.endsWith('postgres'));
    await expect
      .poll(() => logs.some(({ code }) => code === 'POSTGRES_MIGRATION_NEEDED'))
      .toBe(kind === 'restricted postgres' && !hasCurrentSchema);
    await app.burst('c', 'journal', 'new');
    const sharing = await app.createAt('c', 'sharing');
    await app.replace('c', NEW_BUILD);
    await app.end();

    expect((await app.journals().get(sharing).send({ type: 'COMPARE' })).context.isShared).toBe(true);
    for (const [at, id] of IDS.entries()) {
      const steps = upTo(app.counts[(at + 1) % IDS.length] as number);
      await expect.poll(() => receivedBy(app.journals(), id)).toEqual({ steps, old: burst, mixed: burst, new: burst });
      expect((await app.journals().get(id).getSnapshot())?.context.steps).toEqual(upTo(app.counts[at] as number));
    }
  });
});
