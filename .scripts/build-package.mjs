// Builds the code and the declarations of the package `synod` in `.package`, if they are out of date.
import { bootstrap, buildElements, whenPackageIsStale } from './bootstrap.mjs';
import { assemble } from './package.mjs';

await bootstrap({ site: false });
await whenPackageIsStale(async () => {
  await buildElements();
  await assemble();
});
