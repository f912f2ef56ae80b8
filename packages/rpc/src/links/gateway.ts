import { type Address, defineProtocol, type Received, rulesFor } from '@synod/protocol';
import type { System } from '@synod/runtime';
import { messageDeliveries, RequestDelivery } from '@synod/runtime/internal/wire';
import { setup } from 'xstate';
import type { FrameSchemas, RpcFrame } from '../wire.ts';
import type { RpcLink } from './link.ts';

const { types, act } = rulesFor<{
  context: Record<string, never>;
  event: Received<RpcFrame> | { readonly type: 'rpc.send'; readonly to: Address; readonly frame: RpcFrame };
  input: unknown;
  message: RpcFrame;
  emitted: { readonly type: 'rpc.received'; readonly frame: Received<RpcFrame> };
}>();

const actions = {
  passOut: act('rpc.send', (_, { to, frame }) => ({ send: { to, message: frame } })),
  passIn: act((_, frame) => ({ emit: { type: 'rpc.received', frame: frame as Received<RpcFrame> } })),
};

interface GatewayLink extends RpcLink {
  send(frame: RpcFrame): void;
}

export interface Gateway {
  linkTo(to: Address): GatewayLink;
  stop(): Promise<void>;
}

/** Spawns the actor under whose address a client or a server sends and receives. */
export async function spawnGateway(
  system: System,
  name: string,
  messages: FrameSchemas,
  receive: (frame: Received<RpcFrame>, back: GatewayLink) => void,
): Promise<Gateway> {
  const inwards = Object.fromEntries(Object.keys(messages).map((type) => [type, { actions: 'passIn' as const }]));
  const machine = setup({ types, actions }).createMachine({
    id: 'gateway',
    context: {},
    on: { ...inwards, 'rpc.send': { actions: 'passOut' } },
  });
  const protocol = defineProtocol({ name: 'rpc-gateway', channels: 'lossy', machine, messages });
  // A lost frame is sent again, so a burst of calls need not throw.
  const actor = await system.spawn(name, protocol, { mailbox: { overflow: 'drop-newest' } });
  /** The delivery of each activity's last call. */
  const deliveries = new Map<string, RequestDelivery>();
  const linkTo = (to: Address): GatewayLink => ({
    via: 'actors',
    isCongested: false,
    isCarrying: (activity) => deliveries.get(activity)?.isUnconfirmed === true,
    send(frame) {
      if (frame.type === 'Call') {
        const delivery = new RequestDelivery();
        deliveries.get(frame.activity)?.withdraw();
        deliveries.set(frame.activity, delivery);
        messageDeliveries.set(frame, delivery);
      }
      actor.send({ type: 'rpc.send', to, frame });
    },
    withdraw: (activity) => deliveries.get(activity)?.withdraw(),
    close: () => {},
  });
  actor.on('rpc.received', ({ frame }) => receive(frame, linkTo(frame.from)));
  return { linkTo, stop: () => actor.stop() };
}
