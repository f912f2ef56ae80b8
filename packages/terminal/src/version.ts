/** The version of Synod. */
export const VERSION = '0.1.0';
