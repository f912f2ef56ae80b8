// The mark of `fromSql`. It lies on the promise's function, so that it survives a copy of the logic.

const SQL_FUNCTION = Symbol.for('synod.sqlFunction');

type SqlFunction = (args: never) => unknown;

/** Marks the function of a promise. A host of entities calls `sql` in its place. */
export const withSqlFunction = <Create extends object>(create: Create, sql: SqlFunction): Create =>
  Object.assign(create, { [SQL_FUNCTION]: sql });

/** The app's function, if any copy of Synod has made this logic with `fromSql`. */
export const sqlFunctionOf = (logic: unknown): SqlFunction | undefined => Object(logic).config?.[SQL_FUNCTION];

export const isSqlActor = (logic: unknown): boolean => sqlFunctionOf(logic) !== undefined;
