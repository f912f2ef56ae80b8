import type { Envelope } from '@synod/protocol';

/** Takes the number of a message that was withdrawn or cannot be sent, so that those behind it find no gap. */
export const SKIP = 'session.Skip';

/** Whether an envelope is a message of the sessions themselves. */
export const isSessionControl = ({ from, to, message }: Envelope): boolean =>
  message.type.startsWith('session.') && to.startsWith('system@') && from.startsWith('system@');

/** Whether an envelope carries a message of a topic, which goes to the node and not to each subscriber. */
export const isPublication = ({ to, message }: Pick<Envelope, 'to' | 'message'>): boolean =>
  message.type === 'Publish' && to.startsWith('system@');

/** Whether a session will make up for the loss of an envelope. */
export const isOfSession = (envelope: Envelope): boolean =>
  envelope.session !== undefined || isSessionControl(envelope);

/** Marks an envelope outside a session that must not overtake the session's messages. Serialisers skip symbols. */
export const IN_TURN = Symbol.for('synod.inTurn');

/**
 * Whether a transport may send an envelope before the messages of sessions that wait for the link. A Probe or a Close
 * speaks of the messages before it, so it stays behind them.
 */
export const mayOvertake = (envelope: Envelope): boolean =>
  envelope.session === undefined &&
  !(IN_TURN in envelope) &&
  !(isSessionControl(envelope) && ['session.Probe', 'session.Close'].includes(envelope.message.type));

/** Whether an envelope of a session asks for an answer, and does no harm if it arrives several times. */
export const isSessionCall = ({ message: { type }, session }: Envelope): boolean =>
  session === undefined && (type === 'session.Open' || type === 'session.Probe');
