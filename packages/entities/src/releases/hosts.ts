/** Ends the id of each instance. The PostgreSQL store reads it. */
export const RELEASE_MARK = '.6';

export const isUpgraded = (members: readonly { readonly id: string }[]): boolean =>
  members.every(({ id }) => id.includes('.'));
