import { setTimeout } from 'node:timers/promises';
import { createKvClient, type KvClient } from '@synod/kv/client';
import type { KvBackup, KvEntry } from '@synod/kv/internal';
import { isSynodError } from '@synod/protocol';
import { SeededRandom } from './draw.ts';
import type { OperationInput, OperationOutput, RecordedOperation } from './history.ts';
import type { BackupRequest } from './tracked/records.ts';

/** Timeout of an operation, and of one try of it, in milliseconds. */
const OPERATION_MS = 3_000;
const TRY_MS = 1_000;
/** Longest pause of a client between two operations, in milliseconds. */
export const THINK_MS = 50;
/** Keys in use at the same time. */
const KEYS = 3;
/**
 * Operations on a key until a fresh one takes its place.
 * Checking takes longer than linear time in the operations on one key.
 */
const KEY_OPERATIONS = 200;

/**
 * One in `LARGE_EVERY` values is large, so that nodes make and send snapshots.
 * `LARGE` is the range of sizes in characters.
 */
const LARGE_EVERY = 5;
const LARGE = [10_000, 200_000] as const;

type Known = { readonly revision: number; readonly expected: string | null };

/** A key in use, and how many operations it has left. */
interface Active {
  readonly key: string;
  left: number;
}

/** The keys in use, with the last seen value and revision of each for the next conditional write. */
export class KeyPool {
  readonly #used: string[] = [];
  readonly #active: Active[] = [];
  readonly #known = new Map<string, Known>();

  constructor() {
    for (let number = 0; number < KEYS; number++) this.#active.push(this.#fresh());
  }

  /** All keys that were ever in use. */
  get used(): readonly string[] {
    return this.#used;
  }

  next(draw: SeededRandom): string {
    const place = draw.whole(0, KEYS - 1);
    const chosen = this.#active[place] as Active;
    if (--chosen.left === 0) this.#active[place] = this.#fresh();
    return chosen.key;
  }

  known(key: string): Known {
    return this.#known.get(key) ?? { revision: 0, expected: null };
  }

  learn(input: OperationInput, output: OperationOutput): void {
    if (output.type === 'value') this.#known.set(input.key, { revision: output.revision, expected: output.value });
    else if (output.type === 'written' && 'value' in input)
      this.#known.set(input.key, { revision: output.revision, expected: input.value });
    else if (output.type !== 'mismatch') this.#known.delete(input.key);
  }

  #fresh(): Active {
    const key = `k${this.#used.length + 1}`;
    this.#used.push(key);
    return { key, left: KEY_OPERATIONS };
  }
}

/** Collects the operations of all clients. */
export class OperationRecorder {
  readonly operations: RecordedOperation[] = [];
  readonly #begun = performance.now();

  /** Milliseconds since the start. */
  get now(): number {
    return Math.round((performance.now() - this.#begun) * 1_000) / 1_000;
  }

  /** Records the values that a backup has for `keys`, as reads that lasted as long as the backup. */
  recordBackup({ state }: KvBackup, keys: readonly string[], request: BackupRequest): void {
    for (const key of keys) {
      const read = { input: { type: 'get', key }, outcome: 'returned', output: answerOfGet(state.get(key)) } as const;
      this.operations.push({ type: 'operation', operation: this.operations.length, ...request, ...read });
    }
  }

  /** Carries out an operation and records it, whatever its outcome. Returns the answer. */
  async record(
    client: string,
    number: number,
    kv: KvClient,
    input: OperationInput,
  ): Promise<OperationOutput | undefined> {
    const begun = { type: 'operation', client, operation: number, input, invokedAt: this.now } as const;
    const at = this.operations.push({ ...begun, outcome: 'unknown' }) - 1;
    try {
      const output = await execute(kv, input);
      this.operations[at] = { ...begun, outcome: 'returned', returnedAt: this.now, output };
      return output;
    } catch (error) {
      const code = isSynodError(error) ? error.code : String(error);
      this.operations[at] =
        isSynodError(error) && error.definite
          ? { ...begun, outcome: 'failed', returnedAt: this.now, error: code }
          : { ...begun, outcome: 'unknown', error: code };
      return undefined;
    }
  }
}

/** Expands a short name from the history: `c1.7+20000` stands for that text padded to 20,000 characters. */
const padded = (name: string): string => name.padEnd(Number(name.split('+')[1] ?? 0), '.');

function shortened(value: string): string {
  const name = value.replace(/\.+$/, '');
  return padded(name) === value ? name : `${name} (damaged)`;
}

const answerOfGet = (entry: KvEntry | null | undefined): OperationOutput =>
  entry ? { type: 'value', value: shortened(entry.value), revision: entry.revision } : { type: 'absent' };

/** Sends an operation to the store. A condition that does not hold is an answer, not an error. */
async function execute(kv: KvClient, input: OperationInput): Promise<OperationOutput> {
  const { key } = input;
  try {
    switch (input.type) {
      case 'get':
        return answerOfGet(await kv.get(key));
      case 'put':
      case 'cas': {
        const condition = input.type === 'cas' ? { expected: input.revision } : {};
        const { revision, created } = await kv.put(key, padded(input.value), condition);
        return { type: 'written', revision, created };
      }
      case 'delete':
      case 'cad': {
        const { revision } = await kv.delete(key, input.type === 'cad' ? { expected: input.revision } : {});
        return revision === null ? { type: 'absent' } : { type: 'deleted', revision };
      }
    }
  } catch (error) {
    if (!isSynodError(error, 'KV_REVISION_MISMATCH')) throw error;
    return { type: 'mismatch', revision: Number(error.details.revision) };
  }
}

export interface TortureClientOptions {
  readonly seed: number;
  readonly clients: number;
  /** The HTTP API of each node. */
  readonly apis: () => Readonly<Record<string, string>>;
  readonly recorder: OperationRecorder;
  readonly keys: KeyPool;
  readonly signal: AbortSignal;
}

/** Runs clients until the signal is aborted. */
export async function runClients({ clients, apis, ...options }: TortureClientOptions): Promise<void> {
  await Promise.all(
    Array.from({ length: clients }, (_, index) => runClient(new ClientPlacement('c', index + 1, apis), options)),
  );
}

export const newClient = (endpoints: readonly string[], timeoutMs = OPERATION_MS, tryTimeoutMs = TRY_MS): KvClient =>
  createKvClient({ endpoints, timeoutMs, tryTimeoutMs });

/** A client with long timeouts: without faults, a request must succeed however busy the computer is. */
export const longTimeoutClient = (endpoints: readonly string[]): KvClient => newClient(endpoints, 90_000, 15_000);

async function runClient(
  place: ClientPlacement,
  { seed, recorder, keys, signal }: Omit<TortureClientOptions, 'clients' | 'apis'>,
): Promise<void> {
  const draw = new SeededRandom(seed, `c${place.number}`);
  for (let number = 1; !signal.aborted; number++) {
    const { name, kv } = place.now();
    const size = draw.whole(1, LARGE_EVERY) === 1 ? `+${draw.whole(...LARGE)}` : '';
    const input = nextInput(draw, keys, `${name}.${number}${size}`);
    const output = await recorder.record(name, number, kv, input);
    if (output) keys.learn(input, output);
    await setTimeout(draw.between(0, THINK_MS));
  }
}

/**
 * Chooses a client's endpoints. Every second client is pinned to one node (`c1@n1`), because a partitioned node might
 * return stale values. The other clients fail over between all nodes.
 */
export class ClientPlacement {
  readonly number: number;
  readonly #name: string;
  readonly #apis: TortureClientOptions['apis'];
  #known: { readonly endpoints: string; readonly kv: KvClient } | undefined;

  constructor(letter: string, number: number, apis: TortureClientOptions['apis']) {
    this.number = number;
    this.#name = `${letter}${number}`;
    this.#apis = apis;
  }

  /** Returns the client's name and its connection to the current members. */
  now(connect: (endpoints: readonly string[]) => KvClient = newClient): {
    readonly name: string;
    readonly kv: KvClient;
  } {
    const nodes = Object.entries(this.#apis());
    const at = Math.floor((this.number - 1) / 2) % nodes.length;
    const [node, api] = nodes[at] as (typeof nodes)[number];
    const stays = this.number % 2 === 1;
    const endpoints = stays ? [api] : [...nodes.slice(at), ...nodes.slice(0, at)].map(([, url]) => url);
    if (this.#known?.endpoints !== endpoints.join())
      this.#known = { endpoints: endpoints.join(), kv: connect(endpoints) };
    return { name: stays ? `${this.#name}@${node}` : this.#name, kv: this.#known.kv };
  }
}

/** Draws an operation. Each value is written only once, so that a read shows whose write it observed. */
function nextInput(draw: SeededRandom, keys: KeyPool, value: string): OperationInput {
  const key = keys.next(draw);
  const chance = draw.between(0, 1);
  if (chance < 0.4) return { type: 'get', key };
  if (chance < 0.6) return { type: 'put', key, value };
  if (chance < 0.9) return { type: 'cas', key, ...keys.known(key), value };
  return chance < 0.95 ? { type: 'delete', key } : { type: 'cad', key, ...keys.known(key) };
}
