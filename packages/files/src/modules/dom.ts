import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { SynodError } from '@synod/protocol';
import { describeError, unlessThrown } from '@synod/statechart/internal';

type Globals = Record<string, unknown>;

/** Storage needs a page with an origin. This is the one that Vitest uses. */
const PAGE = { url: 'http://localhost:3000/' };

/** Node has these too, but those of a DOM do not work with Node's. */
const REPLACED = ['navigator', 'localStorage', 'sessionStorage', 'Storage', 'EventTarget', 'Event', 'CustomEvent'];

let isInstalled = false;

/** Whether `installDom` has defined the globals of a browser. */
export const isDomInstalled = (): boolean => isInstalled;

/** A window that shows which globals the DOM has. */
let spareWindow: Globals | undefined;

/** Returns the path of the happy-dom or jsdom that `file` can import. */
const domPackageOf = (file: string | URL): string | undefined =>
  ['happy-dom', 'jsdom'].map((name) => unlessThrown(() => createRequire(file).resolve(name))).find(Boolean);

async function createWindow(file: string | URL): Promise<Globals | undefined> {
  const path = domPackageOf(file);
  if (path === undefined) return undefined;
  const { GlobalWindow, JSDOM } = await import(pathToFileURL(path).href);
  return JSDOM ? new JSDOM('<!doctype html>', { ...PAGE, pretendToBeVisual: true }).window : new GlobalWindow(PAGE);
}

function defineGlobals(window: Globals): void {
  const define = (name: string, value: unknown) =>
    Object.defineProperty(globalThis, name, { value, configurable: true, writable: true });
  // As in browsers, `window` is the global object, so `window.Date` follows virtual time.
  for (const name of ['window', 'self', 'top', 'parent']) define(name, globalThis);
  for (let owner = window; owner !== null; owner = Object.getPrototypeOf(owner))
    for (const name of Object.getOwnPropertyNames(owner)) {
      if (name.startsWith('_') || (name in globalThis && !REPLACED.includes(name))) continue;
      const value = window[name];
      define(name, typeof value === 'function' && /^[a-z]/.test(name) ? value.bind(window) : value);
    }
  isInstalled = true;
}

/**
 * Defines the globals of a browser, with the happy-dom or jsdom that `file` can import.
 * Does nothing if there is a `document` already.
 * @throws SynodError `DOM_MISSING`.
 */
export async function installDom(file: string | URL): Promise<void> {
  if ('document' in globalThis) return;
  const window = await createWindow(file);
  if (!window)
    throw new SynodError(
      'DOM_MISSING',
      'The project has neither happy-dom nor jsdom; install one: npm install --save-dev jsdom.',
    );
  defineGlobals(window);
}

/** Node's `localStorage` is undefined without a file. Removes it, so that its use counts as a missing global. */
export function removeEmptyLocalStorage(): void {
  // Node's getter warns.
  const { emitWarning } = process;
  process.emitWarning = () => {};
  const isEmpty = unlessThrown(() => (globalThis as Globals).localStorage === undefined);
  process.emitWarning = emitWarning;
  if (isEmpty) Reflect.deleteProperty(globalThis, 'localStorage');
}

/** The arguments that XState passes. A global of such a name would hide that a function has not taken one. */
const ARGUMENTS = ['event', 'context', 'input', 'params', 'spawn', 'enqueue'];

/** Returns the global whose absence caused an error. */
export function missingGlobalOf(error: unknown): string | undefined {
  const name = /([\w$]+) is not defined/.exec(describeError(error))?.[1];
  return name && ARGUMENTS.includes(name) ? undefined : name;
}

/** Whether the project's DOM is not installed yet, and may have the global whose absence caused an error. */
export function mayNeedDom(file: string, error: unknown): boolean {
  const name = missingGlobalOf(error);
  return !!name && !('document' in globalThis) && !!domPackageOf(file) && (!spareWindow || name in spareWindow);
}

/** Installs the project's DOM if that has a global whose absence caused one of the errors. Returns whether it did. */
export async function installDomFor(file: string, errors: readonly unknown[]): Promise<boolean> {
  const names = errors.flatMap((error) => missingGlobalOf(error) ?? []);
  const window = names.length === 0 || 'document' in globalThis ? undefined : await createWindow(file);
  spareWindow ??= window;
  if (!window || !names.some((name) => name in window)) return false;
  defineGlobals(window);
  return true;
}

/** Runs `work`, and runs it again with the project's DOM if it failed for lack of one. */
export async function withDomIfNeeded<T>(file: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    const wasOpen = mayNeedDom(file, error);
    if (await installDomFor(file, [error])) return work();
    // A package that needs another global gets its stand-in now.
    if (wasOpen && !mayNeedDom(file, error)) return withDomIfNeeded(file, work);
    throw error;
  }
}

/** Says how to define the global whose absence caused an error. Undefined for other errors. */
export function missingGlobalAdvice(error: unknown): string | undefined {
  const name = missingGlobalOf(error);
  const dom = isInstalled ? '' : 'install jsdom or happy-dom, or ';
  return (
    name &&
    `If browsers have ${name}, ${dom}define it in a module of its own, as in globalThis.${name} = …, and name that with --setup.`
  );
}
