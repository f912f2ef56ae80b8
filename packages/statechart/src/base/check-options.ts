import { SynodError } from './errors.ts';
import { type OptionCheck, optionCheckWith } from './option-names.ts';

/** The check for the options of public functions. @throws SynodError `OPTION_UNKNOWN`. */
export const checkOptions: OptionCheck = /* @__PURE__ */ optionCheckWith((code, text) => new SynodError(code, text));
