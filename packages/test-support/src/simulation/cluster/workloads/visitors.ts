import { address } from '@synod/protocol';
import { SERVICE_MS } from '../bounds.ts';
import { type Deployment, ignoreCoded, type Workload } from '../deployment.ts';

const TOKEN = 'the-token-of-the-visitor';

/** Clients outside the cluster connect with the right token, a wrong one or none, under any name. */
export function visitors(deployment: Deployment): Workload {
  const { world, plan, ledger } = deployment;
  const random = world.random('visitors');

  /** Sends one request from a new process. Returns whether it was answered. */
  async function visit(server: string, name: string, token: string | undefined, timeoutMs: number): Promise<boolean> {
    const wire = { peers: { [server]: world.network.hostNameOf(server) }, ...(token && { token }) };
    const client = await world.start('client', { node: name, wire });
    const request = { type: 'Request', id: ledger.open() };
    const reply = await client.system.ask(address('responder', server), request, { timeoutMs }).catch(ignoreCoded);
    world.kill(client);
    world.erase('client');
    return reply !== undefined;
  }

  return {
    wire: { tokens: { [TOKEN]: 'visitor' } },
    async check(nodes) {
      const server = random.pick(nodes);
      const name = random.pick(['visitor', 'stranger', random.pick(plan.nodes)]);
      const token = random.pick([undefined, name === 'visitor' ? `${TOKEN}-guessed` : TOKEN]);
      const isAdmitted = await visit(server, name, token, 3_000);
      world.check(
        'a name needs a proof',
        isAdmitted && `${server} answers ${name}, whose token is ${token ?? 'missing'}`,
      );
      const isServed = await visit(server, 'visitor', TOKEN, SERVICE_MS);
      world.check('a visitor is served', !isServed && `${server} does not answer`);
    },
  };
}
