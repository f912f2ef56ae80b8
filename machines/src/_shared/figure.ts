import type { Protocol } from '@synod/protocol';

/** The part of a view that makes a chart look like the figure of its paper. */
export type Figure = Pick<NonNullable<Protocol['view']>, 'meanings' | 'arrows'>;
