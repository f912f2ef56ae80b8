// Released names of `synod/validator` that are not public. They keep working for existing programs.

export type {
  /** @deprecated Internal. */
  AllowedSteps,
  /** @deprecated Internal. */
  AllowedSteps as Allowed,
  /** @deprecated Internal. */
  AllowedTransition,
  /** @deprecated Use `TraceVerdict['misfit']`. */
  Misfit,
  /** @deprecated Internal. */
  MisfitCode,
} from './misfit.ts';
export type {
  /** @deprecated Internal. */
  ValidationEvent,
} from './operator.ts';
export {
  /** @deprecated Internal. */
  describeAllowed,
} from './replay/allowed.ts';
export type {
  /** @deprecated Internal. */
  TransportGuarantees,
  /** @deprecated Internal. */
  TransportGuarantees as TransportPromises,
} from './replay/messages.ts';
export {
  /** @deprecated Internal. */
  type JudgeOptions,
  /** @deprecated Internal. */
  judgeTraces,
} from './trace/judge.ts';
export {
  /** @deprecated Internal. */
  mergeTraces,
  /** @deprecated Internal. */
  type NumberedRecord,
  /** @deprecated Internal. */
  type NumberedRecord as Placed,
  /** @deprecated Internal. */
  type TraceInput,
  /** @deprecated Internal. */
  type TraceInput as TraceSource,
  /** @deprecated Internal. */
  type TraceReader,
  /** @deprecated Internal. */
  type TraceReader as OpenTrace,
} from './trace/read.ts';
export {
  /** @deprecated Internal. */
  type RestoredRecord,
  /** @deprecated Internal. */
  type RestoredRecord as Restored,
  /** @deprecated Internal. */
  restoreRecordValues,
  /** @deprecated Internal. */
  restoreRecordValues as restore,
} from './trace/restore.ts';
export {
  /** @deprecated Internal. */
  Validator,
} from './validator.ts';
export type {
  /** @deprecated Use `TraceVerdict`. */
  TraceVerdict as Verdict,
  /** @deprecated Internal. */
  ValidationSummary,
  /** @deprecated Internal. */
  ValidationSummary as Summary,
  /** @deprecated Internal. */
  ValidationTarget,
  /** @deprecated Internal. */
  ValidationTarget as Judged,
  /** @deprecated Internal. */
  ValidatorOptions,
} from './verdict.ts';
