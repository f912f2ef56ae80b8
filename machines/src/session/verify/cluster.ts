import type { Member } from '@synod/protocol';

export const SENDER = 'session@a';
export const RECEIVER = 'session@b';

export const send = { type: 'session.send', count: 1 };

/** Both ends of the session from `a` to `b`. */
export const ends = (
  { isSlow = false, ...settings }: { timeoutMs: number; window: number; isSlow?: boolean },
  stable = false,
): readonly Member[] => [
  { address: SENDER, role: 'sender', stable, input: { peer: RECEIVER, ...settings } },
  { address: RECEIVER, role: 'receiver', stable, input: { peer: SENDER, window: settings.window, isSlow } },
];
