import type { Resource, ResourceCall } from '../../src/types.ts';

type Method = 'prepare' | 'commit' | 'abort';

/** A database that outlives its node. It records each call that breaks the contract of a resource. */
export class Store {
  /** The owner of each prepared transaction. */
  readonly held = new Map<string, string>();
  /** The operation of each committed transaction. */
  readonly applied = new Map<string, unknown>();
  readonly calls: ({ method: Method; id: string; operation: unknown } & ResourceCall)[] = [];
  readonly violations: string[] = [];
  /** Functions that run before a call takes effect. They may wait, throw or refuse. */
  before: Partial<Record<Method, () => unknown>> = {};

  get methods(): Method[] {
    return this.calls.map(({ method }) => method);
  }

  /** The resource for one start of the node. */
  connect(): Resource {
    const running = new Set<string>();
    const call =
      (method: Method) =>
      async (id: string, operation: unknown, { owner, signal }: ResourceCall) => {
        if (running.has(id)) this.violations.push(`${method} overlaps another call`);
        this.#checkOrder(method, id);
        this.calls.push({ method, id, operation, owner, signal });
        running.add(id);
        try {
          if ((await this.before[method]?.()) === false) return false;
          if (method === 'prepare') this.held.set(id, owner);
          else if (this.held.delete(id) && method === 'commit') this.applied.set(id, operation);
          return undefined;
        } finally {
          running.delete(id);
        }
      };
    return { prepare: call('prepare'), commit: call('commit'), abort: call('abort') };
  }

  #checkOrder(method: Method, id: string): void {
    const last = this.calls.findLast((call) => call.id === id)?.method;
    if (last && (method === 'prepare' || (last !== 'prepare' && last !== method)))
      this.violations.push(`${method} follows ${last}`);
    if (method === 'commit' && !this.held.has(id) && !this.applied.has(id))
      this.violations.push('commit without a successful prepare');
  }
}
