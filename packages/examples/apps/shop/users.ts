export type User = { id: string; name: string; role: 'customer' | 'manager' };

export const ann: User = { id: 'ann', name: 'Ann', role: 'customer' };
export const max: User = { id: 'max', name: 'Max', role: 'manager' };
export const users = [ann, max];

// Demo sign-in: anyone can claim to be any user. Replace both functions with your sessions before you deploy.
export const signIn = ({ id }: User) => ({ user: id, headers: { authorization: `Bearer ${id}` } });
export const userOf = ({ headers }: Request) => users.find(({ id }) => headers.get('authorization') === `Bearer ${id}`);
