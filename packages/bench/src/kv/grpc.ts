import { fileURLToPath } from 'node:url';
import { type ClientUnaryCall, credentials, loadPackageDefinition, type ServiceError } from '@grpc/grpc-js';
import { loadSync } from '@grpc/proto-loader';
import type { StoreClient } from './store.ts';

type Call<Request, Response> = (
  request: Request,
  answered: (error: ServiceError | null, response: Response) => void,
) => ClientUnaryCall;

/** `KV` of etcd.proto. */
interface Service {
  readonly put: Call<{ readonly key: string; readonly value: string }, object>;
  readonly range: Call<{ readonly key: string }, { readonly kvs?: readonly { readonly value: string }[] }>;
  close(): void;
}

interface Definition {
  readonly etcdserverpb: { readonly KV: new (address: string, security: typeof insecure) => Service };
}

const insecure = credentials.createInsecure();
/** Relative to the compiled bench. */
const PROTO = fileURLToPath(new URL('../../src/kv/etcd.proto', import.meta.url));
const { KV } = (loadPackageDefinition(loadSync(PROTO)) as unknown as Definition).etcdserverpb;

/** Uses etcd's own API. Clients of one endpoint share a connection, as those of Go do. */
export class EtcdGrpcClient implements StoreClient {
  readonly #service: Service;

  constructor(endpoint: string) {
    this.#service = new KV(new URL(endpoint).host, insecure);
  }

  put(key: string, value: string): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#service.put({ key, value }, (error) => (error ? reject(error) : resolve()));
    });
  }

  get(key: string): Promise<string | undefined> {
    return new Promise((resolve, reject) => {
      this.#service.range({ key }, (error, response) => (error ? reject(error) : resolve(response.kvs?.[0]?.value)));
    });
  }

  async close(): Promise<void> {
    this.#service.close();
  }
}
