import { loadModule, withUserCause } from '@synod/files/internal/modules';
import {
  actorOf,
  assert,
  isSynodError,
  nodeOf,
  type SimulationConfiguration,
  type Specification,
} from '@synod/protocol';
import { type Clock, createLmdbStorage, createSystem, type System, systemClock } from '@synod/runtime';
import type { ProtocolNodeConfig, ProtocolRun, ToNode } from '../launcher/messages.ts';
import { sharedNow } from '../launcher/mutex-visits.ts';
import { memberInput } from '../launcher/protocol.ts';
import { logStep } from '../launcher/step-log.ts';
import { PauseGate } from './gate.ts';
import { type Launch, observe, sendToLauncher } from './launched.ts';
import { reportFailure, reportLosses } from './protocol-reports.ts';
import { readSecrets } from './secrets.ts';
import { createNodeTransport } from './transport.ts';
import { detectCrash, makeRequests } from './workload.ts';

/** Runs the members that a simulation places on this node. */
export async function runProtocolNode(launch: Launch<ProtocolNodeConfig>): Promise<void> {
  const { config, faults, ending } = launch;
  const { specification, configuration } = await configure(config.run);
  // As in the simulator, all clocks start at 0 when the run begins, and a restart does not reset them.
  let origin: number | undefined;
  const runClock: Clock = { ...systemClock, now: () => (origin === undefined ? 0 : sharedNow() - origin) };
  const { system, gate } = await openSystem(launch, runClock);
  faults.traceIn(system);
  const { protocol, simulation, parameters } = config.run;
  const publisher = observe(config, system, protocol, { run: { id: config.runId, simulation, parameters } });
  system.trace$.subscribe((record) => logStep(config.stepLog, record, config.restarts));
  reportLosses(system, configuration);
  const begun = new Promise<void>((resolve) => {
    process.on('message', (message: ToNode) => {
      if (message.type === 'down') detectCrash(system, configuration, message.node);
      if (message.type !== 'begin') return;
      origin = message.origin;
      resolve();
    });
  });
  const work = async () => {
    await sendToLauncher({ type: 'ready', transportUrl: gate.transport.url });
    await begun;
    await spawnMembers(system, specification, configuration, config.restarts);
    gate.resume();
    makeRequests(system, configuration, runClock, config.restarts === 0 ? 0 : runClock.now());
    const failure = await system.closed;
    if (failure) throw failure;
  };
  try {
    await Promise.race([work(), ending]);
  } catch (error) {
    throw withUserCause(error);
  } finally {
    await publisher?.stop();
    await system.shutdown();
  }
}

async function configure({ module, simulation: name, parameters }: ProtocolRun) {
  const specification = (await loadModule(module)).specification as Specification;
  const simulation = specification.simulations.find((each) => each.name === name);
  assert(simulation, `${module} still has the simulation "${name}"`);
  return { specification, configuration: simulation.configure(parameters) };
}

/**
 * Creates the actor system. Chooses another port if the previous one is in use by now.
 * The gate holds back all messages until it is resumed, so that none arrives before its receiver exists.
 */
async function openSystem(
  launch: Launch<ProtocolNodeConfig>,
  runClock: Clock,
): Promise<{ readonly system: System; readonly gate: PauseGate }> {
  const { config, addresses, faults } = launch;
  const { node, cluster, directory, clusterKey } = config;
  const inner = await createNodeTransport(config, readSecrets(node, { clusterKey }).trust, addresses);
  const clock = faults.wrapClock(runClock);
  const gate = new PauseGate({ transport: faults.wrap(inner), clock });
  gate.pause();
  const storage = createLmdbStorage({ directory, cluster });
  try {
    const times = { clock, traceClock: runClock };
    const system = await createSystem({ node, transport: gate.transport, storage, log: reportFailure, ...times });
    addresses.attach(inner);
    return { system, gate };
  } catch (error) {
    if (config.transportPort === 0 || !isSynodError(error, 'PORT_IN_USE')) throw error;
    return openSystem({ ...launch, config: { ...config, transportPort: 0 } }, runClock);
  }
}

async function spawnMembers(
  system: System,
  { roles }: Specification,
  { members }: SimulationConfiguration,
  restarts: number,
): Promise<void> {
  const own = members.filter(({ address }) => nodeOf(address) === system.node);
  await Promise.all(
    own.map((member) => {
      const { address, role } = member;
      const protocol = roles[role];
      assert(protocol, `the specification has the role "${role}"`);
      return system.spawn(actorOf(address), protocol, { input: memberInput(member, restarts) });
    }),
  );
}
