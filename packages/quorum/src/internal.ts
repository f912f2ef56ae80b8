// For Synod's other packages. This entry is not published.

export { murmur3 } from './murmur.ts';
