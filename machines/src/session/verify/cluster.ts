import type { Member } from '@synod/protocol';

export const SENDER = 'session@a';
export const RECEIVER = 'session@b';

export const send = { type: 'session.send', count: 1 };

/** Both ends of the session from `a` to `b`. */
export const ends = (settings: { timeoutMs: number; window: number }, stable = false): readonly Member[] => [
  { address: SENDER, role: 'sender', stable, input: { peer: RECEIVER, ...settings } },
  { address: RECEIVER, role: 'receiver', stable, input: { peer: SENDER, window: settings.window } },
];
