import { address, senderOf, sendToActor } from '@synod/protocol';
import { createMachine } from 'xstate';
import type { RequestLedger } from '../../ledger.ts';
import type { Incarnation } from '../../world.ts';
import { SERVICE_MS, TRANSFER_FACTOR } from '../bounds.ts';
import type { Deployment, Workload } from '../deployment.ts';

/** A machine that records each request, and answers it with a text of `replyBytes`. */
export const createResponder = (ledger: RequestLedger, onRequest = () => {}) =>
  createMachine({
    on: {
      Request: {
        actions: [
          ({ event }) => ledger.delivered(event.id),
          onRequest,
          sendToActor(
            ({ event }) => senderOf(event),
            ({ event }) => ({ type: 'Reply', text: 'x'.repeat(event.replyBytes ?? 0) }),
          ),
        ],
      },
    },
  });

/** Nodes ask each other, with short and long timeouts and with small and large messages. */
export function requests(deployment: Deployment): Workload {
  const { world, plan, ledger } = deployment;
  const random = world.random('requests');
  const responder = createResponder(ledger);

  function ask({ system, process }: Incarnation, to: string, timeoutMs: number, [bytes, replyBytes] = [0, 0]) {
    // Outside a session, a message leaves in one frame. It would delay the probes of a membership.
    const isLossy = bytes > 0 && !system.cluster && random.chance(0.5);
    const options = { timeoutMs, ...(isLossy && { isLossy }) };
    const id = ledger.open();
    const message = { type: 'Request', id, text: 'x'.repeat(bytes), replyBytes };
    const reply = system.ask(address('responder', to), message, options);
    world.background(() => reply.catch((error) => process.isDead || ledger.failed(id, error, true)));
    return reply;
  }

  return {
    async start(incarnation) {
      await incarnation.system.spawn('responder', responder);
      const others = plan.nodes.filter((node) => node !== incarnation.node);
      deployment.repeat(incarnation, plan.nodes.length * plan.periodMs, () => {
        void ask(incarnation, random.pick(others), random.pick([50, 1_000, 5_000]));
      });
    },
    async check(nodes) {
      const [from, to] = random.shuffle(nodes) as [string, string];
      const ms = (SERVICE_MS * plan.periodMs) / 1_000;
      await deployment.succeeds(ms, 'nodes reach each other', [from], (each) => ask(each, to, 5_000));
      if (random.chance(0.7)) return;
      const [bytes, replyBytes] = random.shuffle([1_500_000, random.pick([0, 500_000])]) as [number, number];
      const timeoutMs = 5_000 + TRANSFER_FACTOR * deployment.transferMs(bytes + replyBytes, [from, to]);
      const reply = ask(deployment.running.get(from) as Incarnation, to, ms + timeoutMs, [bytes, replyBytes]);
      world.check('a large message arrives', await reply.then(() => undefined, String));
    },
  };
}
