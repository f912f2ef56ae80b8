/** The globals that cannot affect the rest of an app. */
export const PURE_GLOBALS =
  /^(Math|Number|String|Boolean|BigInt|Symbol|Array|Uint8Array|Object|Reflect|JSON|Date|Temporal|(Weak)?(Map|Set)|RegExp|([A-Z]\w*)?Error|Intl|URL(SearchParams)?|Promise|crypto|performance|console|parse(Int|Float)|is(NaN|Finite)|structuredClone|(en|de)codeURI(Component)?|atob|btoa)(\.|$)/;

/** Turns a name such as `window.fetch` into `fetch`. */
export const withoutGlobalObject = (name: string): string => name.replace(/^(window|self|global|globalThis)(\.|$)/, '');
