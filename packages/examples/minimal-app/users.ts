export type User = { id: string };

// Demo sign-in: anyone can claim to be any user. Replace the rest of this file with your sessions before you deploy.
const { NODE_ENV, DEMO_SIGN_IN } = globalThis.process?.env ?? {};
if (NODE_ENV === 'production' && DEMO_SIGN_IN !== 'on')
  throw new Error('Anyone can act as any user. Replace the sign-in in users.ts, or set DEMO_SIGN_IN=on for a demo.');

export const signIn = ({ id }: User) => ({ user: id, headers: { authorization: `Bearer ${id}` } });

export function userOf({ headers }: Request): User | undefined {
  const id = headers.get('authorization')?.match(/^Bearer (.+)$/)?.[1];
  return id ? { id } : undefined;
}
