import { SynodError } from '@synod/protocol';
import type { System } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { processWide } from '@synod/statechart/internal';
import { optionInvalidError, stoppedError } from './errors.ts';
import { handOver } from './handover.ts';
import { checkDecision, checkId, readRunRequest, readSettings, type Settings } from './input.ts';
import { openHost } from './local/host.ts';
import { createContext, type Host, type NodeContext } from './node.ts';
import { openSharedHost } from './shared/host.ts';
import { traceInDoubt } from './tracing.ts';
import type { Transactions, TransactionsOptions } from './types.ts';

interface StartedHost {
  readonly context: NodeContext;
  readonly api: Transactions;
}

const hosts = processWide('transactionHosts', () => new WeakMap<System, Promise<StartedHost>>());

/**
 * Starts this node's host of transactions, and resumes those that were open. Call it on every node that takes part.
 * On a system with `reuse`, a further call replaces the resources and the options.
 * @throws SynodError `OPTION_INVALID`, `NAME_TAKEN`, `SYSTEM_STOPPED`, or an error of the storage.
 */
export async function transactions(options: TransactionsOptions): Promise<Transactions> {
  const settings = readSettings(options);
  const { system } = options;
  const { reuse, isStopping } = internalsOf(system);
  if (isStopping()) throw stoppedError();
  if (hosts.has(system) && !reuse)
    throw new SynodError(
      'NAME_TAKEN',
      `Transactions already run on ${system.node}; pass all resources in one call. If this same process reloads the code, pass reuse: 'app' to createSystem.`,
    );
  const starting = hosts.get(system) ?? startHost(system, settings);
  hosts.set(system, starting);
  starting.catch(() => hosts.delete(system));
  const { context, api } = await starting;
  if (!settings.decisions !== !context.settings.decisions)
    throw optionInvalidError('decisions', 'restart the process to add or remove it');
  context.settings = settings;
  return api;
}

async function startHost(system: System, settings: Settings): Promise<StartedHost> {
  const context = createContext(system, settings);
  const { decisions } = settings;
  try {
    if (decisions) await handOver(context, decisions);
    const serve = await (decisions ? openSharedHost(system, context, decisions) : openHost(system, context));
    await context.endpoint.listen();
    if (internalsOf(system).isStopping()) throw stoppedError();
    const api = withChecks(context, serve());
    traceInDoubt(system, api.inDoubt);
    return { context, api };
  } catch (error) {
    context.scheduler.stop();
    throw error;
  }
}

function withChecks(context: NodeContext, host: Host): Transactions {
  const checkRunning = () => {
    if (host.isClosing() || context.scheduler.isStopped) throw stoppedError();
  };
  return {
    async run(operations, options = {}) {
      checkRunning();
      return host.run(readRunRequest(operations, options, context.settings));
    },
    inDoubt: () => host.inDoubt().sort((a, b) => a.since - b.since),
    async status(id) {
      checkRunning();
      checkId(id);
      return host.status(id);
    },
    async resolve(id, decision) {
      checkRunning();
      checkId(id);
      checkDecision(decision);
      return host.resolve(id, decision);
    },
  };
}
