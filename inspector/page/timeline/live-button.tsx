import { follow, following } from '../state/store.ts';

/** The button that follows live records, or stops following. */
export const LiveButton = () => (
  <button
    type="button"
    class="live"
    data-unpictured
    aria-pressed={following.value}
    onClick={() => follow(!following.value)}
  >
    {following.value ? '● Live' : 'Go live'}
  </button>
);
