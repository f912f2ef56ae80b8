import { withoutAsyncContext as ofPlatform } from '#platform';

// A re-export would put `#platform` into the declarations, where TypeScript's `node10` resolution cannot find it.
export const withoutAsyncContext: <T>(work: () => T) => T = ofPlatform;
