import * as v from 'valibot';

// The schemas of the numbers and ids that instances send to each other.

export const countSchema = v.custom<number>((value) => Number.isSafeInteger(value) && (value as number) >= 0);
export const textSchema = v.custom<string>((value) => typeof value === 'string' && value.length <= 1_024);
