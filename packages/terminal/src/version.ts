/** The version of Synod. */
export const VERSION = '0.3.0';
