import { messengersFor } from './machine.ts';
import { attackConfiguration } from './verify/specification.ts';

/** @deprecated Use `messengersFor`. */
export const meantFor = messengersFor;

/** @deprecated Use `attackConfiguration`. */
export const night = attackConfiguration;
