/** @module-tag exhaustive */
/** @module-tag isolated */

import { findsItsMutants } from './find.ts';

findsItsMutants('transactions');
