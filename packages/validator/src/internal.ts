// For Synod's other packages. This entry is not published.

export type { AllowedSteps, Misfit, MisfitCode } from './misfit.ts';
export { describeAllowed } from './replay/allowed.ts';
export { MemberReplay } from './replay/member.ts';
export { judgeTraces } from './trace/judge.ts';
export { mergeTraces, type TraceReader } from './trace/read.ts';
export { restoreRecordValues } from './trace/restore.ts';
export { Validator } from './validator.ts';
export type { ValidationTarget, ValidatorOptions } from './verdict.ts';
