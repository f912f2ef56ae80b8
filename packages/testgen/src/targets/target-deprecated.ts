// Released names of `synod/testgen/coverage` that are not public. They keep working for existing programs.

export {
  /** @deprecated Use `ADAPTER_COVERAGE` of `synod/testgen`. */
  ADAPTER_COVERAGE,
  /** @deprecated Internal. */
  CONFORMANCE_KINDS,
  /** @deprecated Internal. */
  COVERAGE_KINDS,
  /** @deprecated Internal. */
  type ConformanceKind,
  /** @deprecated Use `CoverageKind` of `synod/testgen`. */
  type CoverageKind,
  /** @deprecated Internal. */
  type CoverageTarget,
  /** @deprecated Internal. */
  type CoverageTarget as Target,
  /** @deprecated Internal. */
  DEFAULT_COVERAGE,
} from './target.ts';
