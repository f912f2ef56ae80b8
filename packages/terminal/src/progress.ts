// An adapter's fake timers may replace the global `performance`.
import { performance } from 'node:perf_hooks';
import { escapeLine } from '@synod/protocol/internal/values';
import { SingleBar } from 'cli-progress';
import { type Output, paint } from './output.ts';

/** Interval between progress lines if stderr is not a terminal, in milliseconds. */
const LINE_MS = 5_000;
const FIRST_LINE_MS = 1_000;

export interface ProgressBar {
  /** `about` is shown beside the bar. */
  update(done: number, about: string): void;
  stop(): void;
}

/** A progress bar on stderr, or periodic lines if stderr is not a terminal. With `--json`, nothing. */
export function createProgressBar(output: Output, of: number, what: string): ProgressBar {
  if (output.isJson) return { update: () => {}, stop: () => {} };
  if (process.stderr.isTTY) {
    const format = `{bar} {percentage}% · {value} of {total} ${what} · {about}`;
    const bar = new SingleBar({
      format,
      stream: process.stderr,
      hideCursor: true,
      clearOnComplete: true,
      barCompleteChar: '█',
      barIncompleteChar: '░',
      barsize: 24,
      fps: 5,
    });
    bar.start(of, 0, { about: '' });
    return { update: (done, about) => bar.update(done, { about: escapeLine(about) }), stop: () => bar.stop() };
  }
  let next = performance.now() + FIRST_LINE_MS;
  return {
    update: (done, about) => {
      if (performance.now() < next) return;
      next = performance.now() + LINE_MS;
      output.remark(`${done} of ${of} ${what} · ${escapeLine(about)}`);
    },
    stop: () => {},
  };
}

/** A status line that is updated in place, or periodic lines if stderr is not a terminal. */
export interface StatusLine {
  update(text: string): void;
  stop(): void;
}

export function createStatusLine(output: Output): StatusLine {
  if (!process.stderr.isTTY || output.isJson) {
    let next = performance.now();
    return {
      update: (text) => {
        if (performance.now() < next) return;
        next = performance.now() + LINE_MS;
        output.remark(paint('dim', escapeLine(text)));
      },
      stop: () => {},
    };
  }
  let shown = false;
  const clear = () => {
    if (shown) process.stderr.write('\r\x1b[K');
    shown = false;
  };
  return {
    update: (text) => {
      clear();
      // A line that wraps could not be cleared.
      process.stderr.write(paint('dim', escapeLine(text).slice(0, (process.stderr.columns ?? 80) - 1)));
      shown = true;
    },
    stop: clear,
  };
}
