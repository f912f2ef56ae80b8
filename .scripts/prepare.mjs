// `prepare`: npm runs it before it packs `synod`, and when it installs it from git.
import { bootstrap, buildReference } from './bootstrap.mjs';

// The site's tools generate the reference.
await bootstrap();
await import('./build-package.mjs');
await buildReference();
