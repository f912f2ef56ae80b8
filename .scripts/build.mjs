// `npm run build`: declarations, bundles, and the inspector's page and elements, as far as they are due.
import { bootstrap, buildElements } from './bootstrap.mjs';

await bootstrap({ site: false });
await buildElements();
