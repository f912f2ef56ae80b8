/** The version of the store's tables and routines. It is the number of entries in `migrations.ts`. */
export const SCHEMA_VERSION = 4;
