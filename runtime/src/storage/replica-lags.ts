// A storage knows no protocol, so each replica on it says whether it lags behind its group.

/** Resolves with the reason why a replica may lack writes that its group has acknowledged, or null. Never rejects. */
export type LagCheck = () => Promise<string | null>;

/** The result of each replica's `LagCheck`, by the name of its actor. */
export type ReplicaLags = Readonly<Record<string, string | null>>;

/** Names the replicas that may lag in a warning for the backup `to`. Undefined if there are none. */
export function lagWarning(to: string, lags: ReplicaLags): string | undefined {
  const groups = new Map<string, string[]>();
  for (const [name, reason] of Object.entries(lags))
    if (reason) groups.set(reason, [...(groups.get(reason) ?? []), `"${name}"`]);
  if (groups.size === 0) return undefined;
  const causes = [...groups].map(([reason, names]) => `of ${names.join(', ')}, because ${reason}`).join('; and ');
  return `The backup ${to} may lack acknowledged writes ${causes}. Keep it, and back up a running node that gives no warning.`;
}
