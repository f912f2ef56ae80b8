export type User = { id: string };

// Demo sign-in: anyone can claim to be any user. Replace both functions with your sessions before you deploy.
export const signIn = ({ id }: User) => ({ user: id, headers: { authorization: `Bearer ${id}` } });

export function userOf({ headers }: Request): User | undefined {
  const id = headers.get('authorization')?.match(/^Bearer (.+)$/)?.[1];
  return id ? { id } : undefined;
}
