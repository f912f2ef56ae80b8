import {
  buildStandaloneHtml,
  decompressEmbedded,
  type EmbeddedRunHeader,
  type PackedGap,
  RUN_ELEMENT_ID,
} from '../../src/model/saved-page.ts';
import { unpackSystem } from '../../src/model/system/packed.ts';
import { streamLines } from '../../widgets/read-run.ts';
import { caption } from '../state/caption.ts';
import { isPlayed } from '../state/play.ts';
import { appendLinesWithGaps, beginRecording, chartCache, createEventLoopYielder, endRecording } from '../state/run.ts';
import { notice, recording, storedRecordRange, trace } from '../state/store.ts';
import { verdicts } from '../state/verdicts.ts';
import { elkWorkerSource } from '../views/charts/worker-url.ts';
import { saveBlob } from './save.ts';

/** The run embedded in a saved page. */
const run = document.getElementById(RUN_ELEMENT_ID);

/** Whether this is a saved page, which has no server. */
export const isStandalone = run !== null;

/** Opens the run embedded in a saved page. */
export async function openEmbeddedRun(): Promise<void> {
  if (!run) return;
  let isFirst = true;
  let left: readonly PackedGap[] = [];
  const yieldToPage = createEventLoopYielder();
  for await (const lines of streamLines(await decompressEmbedded(run.textContent))) {
    const records = lines.filter((line) => line !== '');
    if (isFirst) {
      const { head, base, gaps, verdicts: known } = JSON.parse(records.shift() ?? '') as EmbeddedRunHeader;
      beginRecording(head, unpackSystem(base, chartCache));
      verdicts.value = known;
      left = gaps;
      isFirst = false;
    }
    left = appendLinesWithGaps(left, records);
    await yieldToPage();
  }
  endRecording();
}

/** Saves the page and all retained records as one HTML file. */
export async function savePage(): Promise<void> {
  notice.value = { ok: true, text: 'Saving the page …' };
  const live: Record<string, unknown> = { saved: new Date().toISOString(), protocol: caption.value.title };
  const { about, unit, verdict } = recording.value ?? { about: live, unit: 'ms' };
  const html = await buildStandaloneHtml(
    {
      script: await textOf('script[type=module]', 'src'),
      style: await textOf('link[rel=stylesheet], style', 'href'),
      worker: await elkWorkerSource(),
    },
    {
      head: {
        about: isPlayed.value ? { ...about, played: true } : about,
        unit,
        total: storedRecordRange.value.length - storedRecordRange.value.first,
        ...(verdict !== undefined && { verdict }),
      },
      base: trace.value.systemAt(trace.value.first),
      verdicts: verdicts.value,
      gaps: trace.value.gaps.map(({ index, world: system }) => ({
        after: index - trace.value.first,
        world: system,
      })),
      lines: trace.value.lines(),
    },
  );
  const name = typeof about.file === 'string' ? about.file.replace(/\.[a-z]+$/, '') : 'synod-run';
  saveBlob(new Blob([html], { type: 'text/html' }), `${name}.html`);
  notice.value = { ok: true, text: `Saved as ${name}.html.` };
}

/** An element's inline text, or the content of the file that it links to. */
async function textOf(selector: string, attribute: string): Promise<string> {
  const element = document.querySelector(selector);
  const address = element?.getAttribute(attribute);
  if (typeof address === 'string') return (await fetch(new URL(address, document.baseURI))).text();
  return (element?.textContent ?? '').replaceAll('<\\/script', '</script');
}
