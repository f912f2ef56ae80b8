import { upTo } from '@synod/protocol';
import type { SystemOptions } from '@synod/runtime';
import type { EntitiesApi, EntitiesOptions } from '../src/index.ts';
import { TestInstances } from './instances.ts';
import { journalMachine } from './machines.ts';

export type Journals = EntitiesApi<typeof journalMachine>;

export const NO_TRANSPORT = { transport: undefined } as unknown as Partial<SystemOptions>;

/** Instances with enough journals that each has some. */
export class JournalInstances extends TestInstances {
  readonly journalIds = upTo(24).map(String);

  /** Opens the journals, and waits until the shards have moved. */
  async join(node: string, options: Partial<EntitiesOptions<typeof journalMachine>> = {}): Promise<Journals> {
    const journals = await this.open(node, journalMachine, options);
    await this.clock.advance(2_500);
    return journals;
  }

  forAll<T>(journals: Journals, call: (journal: ReturnType<Journals['get']>) => Promise<T>): Promise<T[]> {
    return this.settle(Promise.all(this.journalIds.map((id) => call(journals.get(id)))));
  }

  /** Fails unless each journal takes an event. */
  noteAll(journals: Journals) {
    return this.forAll(journals, (each) => each.getOrCreate().then(() => each.send({ type: 'NOTE', note: 'x' })));
  }

  logOf(node: string): string {
    return this.logs.flatMap((entry) => (entry.node === node ? `${entry.code}: ${entry.text}` : [])).join('\n');
  }
}

export const shardCounts = (...all: Journals[]) => all.map((each) => each.status().shards);

export const ownersSeenBy = (journals: Journals) => journals.status().ownership.shards;
