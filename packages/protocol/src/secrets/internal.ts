// Decides which values are secret, and hides them.
// This entry is for Synod's other packages, and is not published.

export { percentEncodedForms, quotationPattern, SecretCopies, soughtFormsOf } from './copies.ts';
export { SECRET_PLACEHOLDER } from './credentials.ts';
export { withoutSecrets } from './hide-secrets.ts';
export { type SecretPath, SecretPolicy } from './policy.ts';
export { redactThrown, redactValue, redactWithCopies, secretsIn } from './redact-value.ts';
export { areThereSecrets, secretsOfEvent } from './secret-marks.ts';
export { checkRedact, isExemption, splitPath } from './secret-names.ts';
