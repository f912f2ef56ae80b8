/** A client for `sqlSender` that commits each statement at once. */
export const autocommit = (pool: { query(text: string, values: unknown[]): Promise<unknown> }) => ({
  query: (text: string, values: unknown[]) => pool.query(text, values),
});
