import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { freeLoopbackPort } from '@synod/cluster/postgres';
import type { BankLoad, BankNodeConfig, BankProtocol, LoadResult } from './ledger.ts';

export interface BankOptions {
  readonly urls: readonly [string, string];
  readonly clients: number;
  /** Creates an empty folder, and returns its path. */
  folder(): string;
}

interface BankNode {
  readonly name: string;
  readonly child: ChildProcess;
  readonly pid: number;
}

/** Resolves with the next message of a process. */
const answerOf = <T>(child: ChildProcess) =>
  new Promise<T>((resolve, reject) => {
    const fail = () => reject(new Error(`the process ${child.pid} has failed`));
    child.once('exit', fail).once('message', (answer) => {
      child.off('exit', fail);
      resolve(answer as T);
    });
  });

/** The processes that move money between two databases: one for everything, or a coordinator and one per database. */
export class Bank {
  /** The coordinator is the first. */
  readonly nodes: BankNode[] = [];
  readonly protocol: BankProtocol;
  /** The number of committed transfers. Each moves one cent. */
  transfers = 0;
  aborts = 0;

  private constructor(protocol: BankProtocol) {
    this.protocol = protocol;
  }

  static async start(protocol: BankProtocol, processes: 1 | 3, { urls, clients, folder }: BankOptions): Promise<Bank> {
    const bank = new Bank(protocol);
    const root = folder();
    const names = processes === 1 ? ['teller'] : ['teller', 'a', 'b'];
    const ledgers = { [`a@${names[1] ?? 'teller'}`]: urls[0], [`b@${names[2] ?? 'teller'}`]: urls[1] };
    const ports: Record<string, number> = {};
    if (processes > 1) for (const name of names) ports[name] = await freeLoopbackPort();
    for (const name of names) {
      const config: BankNodeConfig = { protocol, node: name, ports, directory: join(root, name), ledgers, clients };
      const child = fork(new URL('node.js', import.meta.url), {
        execArgv: [...process.execArgv, '--expose-gc'],
        env: { ...process.env, BANK_NODE: JSON.stringify(config) },
        stdio: ['ignore', 2, 2, 'ipc'],
      });
      bank.nodes.push({ name, child, pid: child.pid as number });
      await answerOf(child);
    }
    return bank;
  }

  /** Returns the latencies in milliseconds. */
  async run({ seconds = 1e9, count = 1e15, hot = 0 }: Partial<BankLoad>): Promise<number[]> {
    const { child } = this.nodes[0] as BankNode;
    child.send({ seconds, count, hot });
    const { latencies, aborts } = await answerOf<LoadResult>(child);
    this.aborts += aborts;
    this.transfers += latencies.length;
    return latencies;
  }

  memory() {
    return Promise.all(
      this.nodes.map(async ({ name, child }) => {
        child.send('memory');
        return {
          node: name,
          ...(await answerOf<Record<'heapMb' | 'anonymousMb' | 'residentMb' | 'diskMb', number>>(child)),
        };
      }),
    );
  }

  async stop(): Promise<void> {
    const exits = this.nodes.map(({ child }) => once(child, 'exit'));
    for (const { child } of this.nodes) child.disconnect();
    await Promise.all(exits);
  }
}
