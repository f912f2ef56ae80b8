import { createRequire } from 'node:module';
import { act, createElement, type ReactNode, StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { onTestFinished, vi } from 'vitest';

const scheduler = createRequire(createRequire(import.meta.url).resolve('react-dom'))('scheduler');

/** An update outside `act` leaves a task with React's scheduler, and that task reads `window`. */
const reactIsIdle = () =>
  new Promise((resolve) => scheduler.unstable_scheduleCallback(scheduler.unstable_IdlePriority, resolve));

/** Returns a function that renders components without elements, so React needs next to no DOM. It stubs `window`. */
export function startReact() {
  const document = { nodeType: 9, addEventListener() {} };
  vi.stubGlobal('window', { document, HTMLIFrameElement: class {} });
  const root = createRoot({ ...document, nodeType: 1, tagName: 'DIV', ownerDocument: document } as never);
  async function show(...children: ReactNode[]) {
    vi.stubGlobal('IS_REACT_ACT_ENVIRONMENT', true);
    await act(async () => root.render(createElement(StrictMode, null, ...children)));
    vi.stubGlobal('IS_REACT_ACT_ENVIRONMENT', false);
  }
  onTestFinished(async () => {
    await show();
    await reactIsIdle();
  });
  return show;
}
