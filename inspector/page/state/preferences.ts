// `localStorage` may be unavailable, for example in a sandboxed file.

export function readPreference(name: string): string | undefined {
  try {
    return localStorage.getItem(`synod-${name}`) ?? undefined;
  } catch {
    return undefined;
  }
}

/** Stores a preference, or removes it if the value is undefined. */
export function storePreference(name: string, value: string | undefined): void {
  try {
    if (value === undefined) localStorage.removeItem(`synod-${name}`);
    else localStorage.setItem(`synod-${name}`, value);
  } catch {
    // Without storage, the choice lasts until the page closes.
  }
}
