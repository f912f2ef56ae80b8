// Decides which values are secret, and hides them.
// This entry is for Synod's other packages, and is not published.

export {
  entryName,
  isCredentialField,
  isHiddenInTrace,
  isListedName,
  SECRET_PLACEHOLDER,
} from './credentials.ts';
export { keyWithoutCredentials, withoutCredentials } from './credentials-in-text.ts';
export { withoutSecrets } from './hide-secrets.ts';
export { redactValue } from './redact-value.ts';
export { areThereSecrets } from './secret-marks.ts';
export { isExemption, SecretNames } from './secret-names.ts';
