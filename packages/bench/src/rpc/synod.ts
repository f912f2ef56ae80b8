import { connect, defineInterface, type ServeOptions, type Server, serve } from '@synod/rpc';
import * as v from 'valibot';
import type { RpcEndpoints } from './contender.ts';

const bench = defineInterface('bench', {
  echo: { input: v.unknown(), output: v.unknown() },
  lend: { input: v.unknown(), borrows: true },
  costs: { output: v.object({ marshallingMs: v.number(), copiedBytes: v.number() }) },
});

async function start(options: ServeOptions): Promise<Server> {
  const server: Server = await serve(
    bench,
    { echo: (value) => value, lend() {}, costs: () => server.stats() },
    options,
  );
  return server;
}

/** Synod's client and server, with the default semantics, at most once, and the default deadline. */
export const rpcEndpoints: RpcEndpoints = {
  serve: async (thread) => (await start(thread ? { thread } : { port: 0, token: false })).url,
  async connect(target) {
    const { call, stats } = await connect(bench, target ?? (await start({})));
    const costs = async () => {
      const server = await call.costs();
      const client = stats();
      return {
        marshallingMs: server.marshallingMs + client.marshallingMs,
        copiedBytes: server.copiedBytes + client.copiedBytes,
      };
    };
    return { ...call, costs };
  },
};
