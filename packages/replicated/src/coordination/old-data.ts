/**
 * The length of a lease, from a command in the log or a record in a snapshot. Up to 0.8.0, they had no field for it,
 * and it followed a space in the holder's id. Null if it is not there either, as in the data of the first releases.
 */
export function storedLeaseMs({ holder, leaseMs }: { holder: string; leaseMs?: number | null }): number | null {
  if (leaseMs !== undefined) return leaseMs;
  const ms = Number(holder.split(' ')[1]);
  return ms > 0 ? ms : null;
}
