// The workspace has the types of Node 20, which lacks this module. These are the parts that the tests use.
declare module 'node:sqlite' {
  type Value = string | number | null;
  type Row = Record<string, Value>;

  export class DatabaseSync {
    constructor(path: string);
    exec(sql: string): void;
    close(): void;
    prepare(sql: string): {
      get(...values: Value[]): Row | undefined;
      all(...values: Value[]): Row[];
      run(...values: Value[]): { changes: number | bigint };
    };
  }
}
