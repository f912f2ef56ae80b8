// The statecharts of a session. The runtime runs them, and `machines/src/session` verifies them.

export type { Credit, Credits, ToReceiver, ToSender } from './messages.ts';
export {
  type ReceiverContext,
  type ReceiverInput,
  type ReceiverRequest,
  receiver,
  receiverRules,
  type SessionDelivery,
} from './receiver.ts';
export {
  type SenderContext,
  type SenderInput,
  type SenderRequest,
  type SessionEnded,
  sender,
  senderRules,
} from './sender.ts';
