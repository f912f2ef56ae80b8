import { createKvClient } from '@synod/kv';
import type { KvClientOptions } from '@synod/kv/internal';
import { onTestFinished } from 'vitest';

type Access = Pick<KvClientOptions, 'token' | 'fetch'>;

const PATIENCE_MS = 120_000;

/** A client that outlasts elections and a slow disk. */
export const patientClient = (endpoints: readonly string[], more: Partial<KvClientOptions> = {}) =>
  createKvClient({ endpoints, timeoutMs: PATIENCE_MS, tryTimeoutMs: 10_000, ...more });

/** A client that writes one key after another, and remembers what was acknowledged. */
export class KeyWriter {
  readonly acknowledged = new Map<string, string>();
  /** All attempted writes. */
  readonly begun = new Map<string, string>();
  failed = 0;
  readonly #client;
  readonly #prefix: string;
  #running: Promise<void> | undefined;
  #stopped = false;

  constructor(endpoints: readonly string[], prefix: string, timeoutMs = PATIENCE_MS, access: Access = {}) {
    this.#client = createKvClient({ ...access, endpoints, timeoutMs });
    this.#prefix = prefix;
  }

  start(): void {
    this.#running = this.#write();
    // Otherwise the writer would keep running after a failed test.
    onTestFinished(() => {
      this.#stopped = true;
    });
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    await this.#running;
  }

  async #write(): Promise<void> {
    for (let count = 0; !this.#stopped; count++) {
      const key = `${this.#prefix}-${count}`;
      const value = String(count);
      this.begun.set(key, value);
      try {
        await this.#client.put(key, value);
        this.acknowledged.set(key, value);
      } catch {
        this.failed++;
      }
    }
  }
}

/** The number of concurrent reads. Sequential reads would wait for thousands of disk syncs. */
const READERS = 16;

/** The keys among `expected` whose value is wrong or missing. */
export async function lostKeys(
  endpoints: readonly string[],
  expected: ReadonlyMap<string, string>,
  access: Access = {},
): Promise<string[]> {
  const client = patientClient(endpoints, access);
  const missing: string[] = [];
  const rest = expected.entries();
  const read = async () => {
    for (const [key, value] of rest) if ((await client.get(key))?.value !== value) missing.push(key);
  };
  await Promise.all(Array.from({ length: READERS }, read));
  return missing;
}
