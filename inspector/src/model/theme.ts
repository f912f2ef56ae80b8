export type Theme = 'light' | 'dark';

/** Extracts a theme's CSS custom properties, such as `--text`, from a style sheet's `:root` rules. */
export function themeValues(css: string, theme: Theme): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  for (const [, selector = '', body = ''] of css.matchAll(/([^{}]*)\{([^{}]*)\}/g)) {
    if (!selector.includes(':root') || (selector.includes('data-theme') && !selector.includes(`"${theme}"`))) continue;
    for (const [, name = '', value = ''] of body.matchAll(/(--[\w-]+)\s*:\s*([^;]+);/g)) values.set(name, value.trim());
  }
  return values;
}
