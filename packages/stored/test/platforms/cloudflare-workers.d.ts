// The parts of workerd's own module that the tests use.
declare module 'cloudflare:workers' {
  interface Sql {
    exec(text: string, ...values: unknown[]): { toArray(): Record<string, unknown>[] };
  }

  export class DurableObject {
    constructor(ctx: unknown, env: unknown);
    protected readonly ctx: { readonly storage: { readonly sql: Sql } };
  }
}
