/** @module-tag exhaustive */
/** @module-tag isolated */

import { findsItsMutants } from './find.ts';

findsItsMutants('cluster', 2, 3);
