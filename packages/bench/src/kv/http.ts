import { Client } from 'undici';

/** Longer than a server of either store works on a request. */
const TIMEOUT_MS = 15_000;

/** One HTTP connection, for one request at a time. */
export class HttpConnection {
  readonly #client: Client;

  constructor(endpoint: string) {
    this.#client = new Client(endpoint, { headersTimeout: TIMEOUT_MS, bodyTimeout: TIMEOUT_MS });
  }

  /**
   * Resolves with the body. Rejects if the status is not a success. Reads the response through callbacks, which takes
   * a sixth less CPU than a stream.
   */
  request(method: 'GET' | 'POST' | 'PUT', path: string, body: string | null = null): Promise<string> {
    return new Promise((resolve, reject) => {
      let status = 0;
      let text = '';
      this.#client.dispatch(
        { method, path, body },
        {
          onRequestStart: () => {},
          onResponseStart: (_, code) => {
            status = code;
          },
          onResponseData: (_, chunk) => {
            text += chunk.toString();
          },
          onResponseEnd: () => {
            if (status < 300) resolve(text);
            else reject(new Error(`${method} ${path} was answered with ${status}: ${text.trim()}`));
          },
          onResponseError: (_, error) => reject(error),
        },
      );
    });
  }

  /** Also ends a request that is in progress. */
  close(): Promise<void> {
    return this.#client.destroy();
  }
}
