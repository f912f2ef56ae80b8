// Shipped unmodified, as a file of its own: see ELK-LICENSE.md beside it.
import url from 'elkjs/lib/elk-worker.min.js?url';
import { decompressEmbedded, WORKER_ELEMENT_ID } from '../../../src/model/saved-page.ts';

const block = document.getElementById(WORKER_ELEMENT_ID);

/** The source of ELK's worker. A saved page embeds it; otherwise it is fetched. */
export const elkWorkerSource = async (): Promise<string> =>
  block ? new Response(await decompressEmbedded(block.textContent)).text() : (await fetch(url)).text();

export const workerUrl: string = block
  ? URL.createObjectURL(new Blob([await elkWorkerSource()], { type: 'text/javascript' }))
  : url;
