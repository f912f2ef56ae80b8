import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createWriteStream, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { startInspector } from '@synod/inspector';
import { encodeTrace } from '@synod/protocol';
import { traceHeader } from '@synod/protocol/internal/trace';
import type { Page } from 'playwright-core';
import { launchBrowser, newPage, pageMemoryMb, waitForText } from './browser.ts';
import { SyntheticNode } from './load.ts';

const COMMAND = fileURLToPath(new URL('../../../cli/dist/main.js', import.meta.url));

export interface FileOpeningResult {
  readonly records: number;
  readonly megabytes: number;
  /** From opening the file, or the URL, until everything is loaded. */
  readonly openedMs: number;
  readonly servedMs: number;
  /** Median time to jump to another position and draw it. */
  readonly seekMs: number;
  readonly memory: number;
}

/** Opens a long trace, first in the page itself and then through `synod inspect`. */
export async function measureFileOpening(records: number, nodes: number): Promise<FileOpeningResult> {
  const folder = mkdtempSync(join(tmpdir(), 'synod-bench-'));
  const path = join(folder, 'long.jsonl');
  await write(path, records, nodes);
  const empty = await startInspector();
  const command = spawn(process.execPath, [COMMAND, 'inspect', path], { stdio: ['ignore', 'pipe', 'ignore'] });
  const browser = await launchBrowser();
  try {
    const all = `of ${records.toLocaleString('en')}`;
    const page = await newPage(browser);
    await page.goto(empty.newUrl());
    let from = performance.now();
    await page.getByLabel('Open a trace').setInputFiles(path);
    await waitForText(page, '.place', all);
    const openedMs = performance.now() - from;
    const memory = await pageMemoryMb(page);
    const seekMs = await jumps(page, records);
    await page.close();
    const second = await newPage(browser);
    const served = await addressOf(command);
    from = performance.now();
    await second.goto(served);
    await waitForText(second, '.place', all);
    const servedMs = performance.now() - from;
    return { records, megabytes: statSync(path).size / 1e6, openedMs, servedMs, seekMs, memory };
  } finally {
    await browser.close();
    command.kill('SIGINT');
    await empty.stop();
    rmSync(folder, { recursive: true });
  }
}

/**
 * The median time of jumps all over the trace.
 * It is taken in the page, since Playwright needs longer to find the slider than the jump does.
 */
async function jumps(page: Page, records: number): Promise<number> {
  const times: number[] = [];
  for (const tenth of [5, 2, 8, 1, 6, 3, 9, 4, 7]) {
    const ms = await page.evaluate(`(async () => {
      const [slider, from] = [document.querySelector('.timeline input[type=range]'), performance.now()];
      slider.value = ${Math.floor((records * tenth) / 10) - 77};
      slider.dispatchEvent(new Event('input', { bubbles: true }));
      await new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)));
      return performance.now() - from;
    })()`);
    times.push(Number(ms));
  }
  return times.sort((a, b) => a - b)[times.length >> 1] ?? 0;
}

/** Reads the URL that `synod inspect` prints. */
async function addressOf(command: ChildProcessByStdio<null, Readable, null>): Promise<string> {
  for await (const line of createInterface(command.stdout)) return line;
  throw new Error('synod inspect exited without printing a URL.');
}

async function write(path: string, records: number, nodes: number): Promise<void> {
  const out = createWriteStream(path);
  const made = Array.from({ length: nodes }, (_, at) => new SyntheticNode(at + 1, nodes));
  let lines = [encodeTrace(traceHeader({}))];
  let count = 0;
  const add = (line: string) => {
    if (count++ < records) lines.push(line);
  };
  for (const node of made) add(encodeTrace(node.spawn(0)));
  for (let turn = 0; count < records; turn++) {
    const node = made[turn % nodes] as SyntheticNode;
    for (const record of node.step(turn / 5, turn % nodes)) add(encodeTrace(record));
    if (lines.length < 5_000) continue;
    if (!out.write(`${lines.join('\n')}\n`)) await once(out, 'drain');
    lines = [];
  }
  out.end(`${lines.join('\n')}\n`);
  await once(out, 'finish');
}
