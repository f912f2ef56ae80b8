import { isSynodError, SynodError } from '@synod/protocol';
import { createElement } from '../widgets/dom.ts';
import { sharedStyleSheet } from './sheet.ts';
import type { ElementTheme } from './types.ts';

// The fallback lets this module load without a DOM, for example on a server.
const Base = globalThis.HTMLElement ?? (class {} as typeof HTMLElement);

/** Base class of the custom elements: a styled shadow tree, a theme, and batched updates. */
export abstract class SynodElement extends Base {
  /** The element that holds the theme's CSS variables. */
  protected readonly body: HTMLElement;
  readonly #problem: HTMLElement;
  #isDue = false;
  #ending = new AbortController();

  constructor() {
    super();
    const root = this.attachShadow({ mode: 'open' });
    root.adoptedStyleSheets = [sharedStyleSheet()];
    this.body = createElement('div', { class: 'synod' });
    this.#problem = createElement('p', { class: 'problem', role: 'alert', hidden: '' });
    this.body.append(this.#problem);
    root.append(this.body);
  }

  get theme(): ElementTheme {
    return knownValueOrFirst(this.getAttribute('theme'), ['auto', 'light', 'dark']);
  }
  set theme(theme: ElementTheme) {
    this.setAttribute('theme', theme);
  }

  connectedCallback(): void {
    this.#ending = new AbortController();
    this.#upgrade();
    matchMedia(DARK).addEventListener('change', () => this.changed(), { signal: this.#ending.signal });
    this.connected(this.#ending.signal);
    this.changed();
  }

  disconnectedCallback(): void {
    this.#ending.abort();
  }

  attributeChangedCallback(_name: string, before: string | null, after: string | null): void {
    if (before !== after) this.changed();
  }

  /** Called when the element is attached. `ending` aborts when it is detached. */
  protected abstract connected(ending: AbortSignal): void;
  protected abstract update(): void;

  /** Schedules one update for all property changes in the current task. */
  protected changed(): void {
    if (this.#isDue) return;
    this.#isDue = true;
    queueMicrotask(() => {
      this.#isDue = false;
      if (!this.isConnected) return;
      const { theme } = this;
      this.body.dataset.theme = theme !== 'auto' ? theme : matchMedia(DARK).matches ? 'dark' : 'light';
      this.update();
    });
  }

  /** Shows an error in the element and fires an `error` event. Pass undefined to clear it. */
  protected fail(error: unknown, code = 'UNEXPECTED'): void {
    this.#problem.hidden = error === undefined;
    if (error === undefined) return;
    const coded = isSynodError(error) ? error : codedAs(error, code);
    this.#problem.textContent = `${coded.code}: ${coded.message}`;
    this.dispatchEvent(new CustomEvent('error', { detail: coded }));
  }

  /** Reassigns the properties that were set before the element was registered, because they shadow its accessors. */
  #upgrade(): void {
    const accessors: object = Object.getPrototypeOf(this);
    for (const name of Object.keys(this)) {
      if (!(name in accessors)) continue;
      const value: unknown = Reflect.get(this, name);
      Reflect.deleteProperty(this, name);
      Reflect.set(this, name, value);
    }
  }
}

const DARK = '(prefers-color-scheme: dark)';

function codedAs(error: unknown, code: string): SynodError {
  const own = error instanceof Error && 'code' in error && typeof error.code === 'string' ? error.code : code;
  return new SynodError(own, error instanceof Error ? error.message : String(error), { cause: error });
}

/** Returns `value` if it is in `known`, otherwise the first entry of `known`. */
export const knownValueOrFirst = <T extends string>(value: string | null, known: readonly [T, ...T[]]): T =>
  known.find((each) => each === value) ?? known[0];
