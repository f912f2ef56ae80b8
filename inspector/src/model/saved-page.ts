import { sha256 } from '@noble/hashes/sha2.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';
import { type PackedSystem, packSystem } from './system/packed.ts';
import type { SystemState } from './system/state.ts';
import type { Verdicts } from './system/verdicts.ts';
import type { RecordingHeader } from './system/wire.ts';

// Builds a saved page: one HTML file with the inspector and a run. It needs no server and makes no requests.

/** The ids of the script elements that hold the embedded run and ELK's worker. */
export const RUN_ELEMENT_ID = 'synod-run';
export const WORKER_ELEMENT_ID = 'synod-worker';

/** The assets of the built page. */
export interface PageAssets {
  /** The one script of the page, an ES module. */
  readonly script: string;
  readonly style: string;
  /** ELK's worker. */
  readonly worker: string;
}

/** A gap where records were skipped. */
export interface TraceGap<W = SystemState> {
  /** The number of lines before the gap. */
  readonly after: number;
  /** The system state after the gap. */
  readonly world: W;
}

export type PackedGap = TraceGap<PackedSystem>;

/** The first line of an embedded run. */
export interface EmbeddedRunHeader {
  readonly head: RecordingHeader;
  readonly base: PackedSystem;
  readonly gaps: readonly PackedGap[];
  readonly verdicts?: Verdicts | undefined;
}

/** A run to embed in a saved page. */
export interface StandaloneRun {
  readonly head: RecordingHeader;
  /** The system state before the first record. */
  readonly base: SystemState;
  /** The gaps, in order. */
  readonly gaps?: readonly TraceGap[];
  readonly verdicts?: Verdicts | undefined;
  /** The trace lines, in batches. */
  readonly lines: Iterable<readonly string[]> | AsyncIterable<readonly string[]>;
}

/** Returns the HTML of a saved page. Its content security policy allows only the embedded script and style. */
export async function buildStandaloneHtml({ script, style, worker }: PageAssets, run: StandaloneRun): Promise<string> {
  const code = script.replaceAll('</script', '<\\/script');
  const policy = [
    "default-src 'none'",
    `script-src ${hashOf(code)}`,
    `style-src ${hashOf(style)}`,
    'worker-src blob:',
    'img-src data: blob:',
    "base-uri 'none'",
    "form-action 'none'",
  ].join('; ');
  return `<!doctype html>
<html lang="en">
  <head>
    <meta charset="utf-8" />
    <meta http-equiv="Content-Security-Policy" content="${policy}" />
    <meta name="viewport" content="width=device-width, initial-scale=1" />
    <meta name="color-scheme" content="dark light" />
    <title>Synod inspector</title>
    <style>${style}</style>
  </head>
  <body>
    <div id="app"></div>
    <noscript>The inspector needs JavaScript, which is disabled in this browser.</noscript>
    <script type="text/plain" id="${WORKER_ELEMENT_ID}">${await packed([worker])}</script>
    <script type="text/plain" id="${RUN_ELEMENT_ID}">${await packed(serializeRun(run))}</script>
    <script type="module">${code}</script>
  </body>
</html>
`;
}

const hashOf = (text: string): string => `'sha256-${base64(sha256(utf8ToBytes(text)))}'`;

/** Serializes a run: the header and system states on the first line, then one record per line. */
async function* serializeRun({ head, base, gaps = [], verdicts, lines }: StandaloneRun): AsyncGenerator<string> {
  const packed = gaps.map(({ after, world: system }) => ({ after, world: packSystem(system) }));
  yield `${JSON.stringify({ head, base: packSystem(base), gaps: packed, verdicts } satisfies EmbeddedRunHeader)}\n`;
  for await (const some of lines) yield some.map((line) => `${line}\n`).join('');
}

/** Compresses text with gzip and encodes it as base64, which is safe in HTML. */
async function packed(parts: Iterable<string> | AsyncIterable<string>): Promise<string> {
  const { readable, writable } = new CompressionStream('gzip');
  const all = new Response(readable).arrayBuffer();
  const writer = writable.getWriter();
  const encoder = new TextEncoder();
  let waiting = '';
  for await (const part of parts) {
    waiting += part;
    if (waiting.length < CHUNK) continue;
    await writer.write(encoder.encode(waiting));
    waiting = '';
  }
  await writer.write(encoder.encode(waiting));
  await writer.close();
  return base64(new Uint8Array(await all));
}

const CHUNK = 64 * 1024;

/** Decodes and decompresses the output of `packed`. */
export async function decompressEmbedded(letters: string): Promise<ReadableStream<Uint8Array>> {
  const bytes = Uint8Array.from(atob(letters), (letter) => letter.charCodeAt(0));
  return new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'));
}

/** Works in chunks, because the number of arguments per call is limited. */
function base64(bytes: Uint8Array): string {
  let letters = '';
  for (let at = 0; at < bytes.length; at += 0x8000) letters += String.fromCharCode(...bytes.subarray(at, at + 0x8000));
  return btoa(letters);
}
