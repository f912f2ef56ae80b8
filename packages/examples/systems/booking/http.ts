import type { RequestListener } from 'node:http';
import { text } from 'node:stream/consumers';

/** An HTTP status, with the fields of the JSON body. */
export type Reply = { status: number; [field: string]: unknown };

/** Serves JSON. The key of a route is its method and path, such as `POST /book`. */
export function route(routes: Record<string, (body: Record<string, unknown>) => Promise<Reply>>): RequestListener {
  return async (request, response) => {
    const handle = routes[`${request.method} ${request.url}`];
    const { status, ...body } = await text(request)
      .then((json) => handle?.(JSON.parse(json || '{}')) ?? { status: 404 })
      .catch((error) => ({ status: error instanceof SyntaxError ? 400 : 500, error: String(error) }));
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  };
}

export async function call(method: string, url: string, body?: object): Promise<Reply> {
  const response = await fetch(url, { method, body: body ? JSON.stringify(body) : null });
  return { status: response.status, ...((await response.json()) as object) };
}
