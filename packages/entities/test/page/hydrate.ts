import { createElement, StrictMode } from 'react';
import { flushSync } from 'react-dom';
import { createRoot, hydrateRoot } from 'react-dom/client';
import { app, type Props, screens } from './app.ts';

declare const notes: Props[];

// An origin with plain HTTP has neither.
for (const name of ['randomUUID', 'subtle']) Reflect.deleteProperty(Crypto.prototype, name);

const root = hydrateRoot(document.querySelector('main') as Element, app(notes));

Object.assign(window, {
  /** Renders only the first note with other props, and returns the text of that render. */
  change(props: Partial<Props>) {
    flushSync(() => root.render(app([{ ...(notes[0] as Props), ...props }])));
    return document.querySelector('button')?.textContent;
  },
  show(name: keyof typeof screens) {
    const screen = createRoot(document.body.appendChild(document.createElement('div')));
    screen.render(createElement(StrictMode, null, createElement(screens[name])));
  },
  hide(value: boolean) {
    Object.defineProperty(document, 'hidden', { value, configurable: true });
    document.dispatchEvent(new Event('visibilitychange', { bubbles: true }));
  },
});
