export { api as app } from './instance.ts';

// Vite runs this module again after an edit. The dashboard starts only once.
const kept = globalThis as { dashboard?: Promise<unknown> };
kept.dashboard ??= import('./dashboard.ts');
await kept.dashboard;
