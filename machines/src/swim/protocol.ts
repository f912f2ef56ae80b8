import { defineProtocol } from '@synod/protocol';
import { figure } from './figure.ts';
import { swimMachine } from './machine.ts';
import * as messages from './messages.ts';
import { statusMachine } from './status.ts';
import { story } from './story.ts';
import { swimProperties } from './verify/properties.ts';

/** The SWIM membership protocol. */
export const swimProtocol = defineProtocol({
  name: 'swim',
  channels: 'lossy',
  machine: swimMachine,
  messages: {
    Ping: messages.ping,
    Ack: messages.ack,
    PingReq: messages.pingReq,
    Nack: messages.nack,
    PushPull: messages.pushPull,
    PushPullReply: messages.pushPullReply,
    Refusal: messages.refusal,
  },
  durable: ['incarnation'],
  properties: swimProperties,
  memberMachine: statusMachine,
  view: { facts: { incarnation: 'incarnation', pings: 'probe.target' }, badge: '', story, ...figure },
});
