/** A batch has at most this many requests, and ends once it has this many bytes. */
const MAX_REQUESTS = 1_000;
const MAX_BYTES = 1_000_000;

interface Waiting<Request, Answer> {
  readonly request: Request;
  readonly bytes: number;
  resolve(answer: Answer): void;
  reject(error: unknown): void;
}

/**
 * Joins the requests that arrive while a batch runs into the next one.
 * `send` returns a function that finds a request's answer.
 */
export function batching<Request, Answer>(
  send: (requests: Request[]) => Promise<(request: Request) => Answer>,
): (request: Request, bytes?: number) => Promise<Answer> {
  const waiting: Waiting<Request, Answer>[] = [];
  let isRunning = false;
  async function sendAll(): Promise<void> {
    while (waiting.length > 0) {
      let count = 0;
      let bytes = 0;
      while (count < Math.min(waiting.length, MAX_REQUESTS) && bytes < MAX_BYTES) bytes += waiting[count++]?.bytes ?? 0;
      const batch = waiting.splice(0, count);
      try {
        const answerOf = await send(batch.map(({ request }) => request));
        for (const { request, resolve } of batch) resolve(answerOf(request));
      } catch (error) {
        // During an outage, the queue must not grow faster than its batches time out.
        for (const { reject } of [...batch, ...waiting.splice(MAX_REQUESTS)]) reject(error);
      }
    }
    isRunning = false;
  }
  return (request, bytes = 0) =>
    new Promise((resolve, reject) => {
      waiting.push({ request, bytes, resolve, reject });
      if (!isRunning) process.nextTick(sendAll);
      isRunning = true;
    });
}
