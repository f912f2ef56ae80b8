// The RFC's parameters, with its names (§7.2, figures 6 and 27; appendix A.1.1), in milliseconds.

/** Φ: how much a clock can gain or lose once its frequency is corrected, as a fraction. */
export const PHI = 15e-6;
/** The frequency tolerance before correction. It is typical of quartz clocks, and not a parameter of the RFC. */
export const UNTUNED_TOLERANCE = 100e-6;
export const MAXSTRAT = 16;
export const MINDISP = 5;
/** A server that can be wrong by more than this is not followed. */
export const MAXDIST = 1_000;
/** Samples of a server that the filter keeps. */
export const NSTAGE = 8;
/** Samples before a server is followed. In the RFC this follows from MAXDISP, the dispersion of an empty register. */
export const MIN_SAMPLES = 4;
/** The cluster algorithm keeps at least this many servers. */
export const NMIN = 3;
/** An offset above this threshold is ignored as a spike, unless it persists. */
export const STEPT = 128;
/** For how long a spike is ignored, and the frequency is measured. */
export const WATCH = 900_000;
/** The time constant of the discipline, in polls. */
export const TC = 16;
export const MAXFREQ = 500e-6;
/** The number of requests in the initial burst, and their interval. */
export const BCOUNT = 8;
export const BTIME = 2_000;
