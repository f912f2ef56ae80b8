import { effect, signal } from '@preact/signals';
import type { Theme } from '../../src/model/theme.ts';
import { readPreference, storePreference } from './preferences.ts';

const stored = readPreference('theme');
const system: Theme = matchMedia('(prefers-color-scheme: light)').matches ? 'light' : 'dark';

/** The user's chosen theme, or else the operating system's. */
export const theme = signal<Theme>(stored === 'light' || stored === 'dark' ? stored : system);

effect(() => {
  document.documentElement.dataset.theme = theme.value;
});

export function toggleTheme(): void {
  theme.value = theme.value === 'dark' ? 'light' : 'dark';
  storePreference('theme', theme.value);
}
