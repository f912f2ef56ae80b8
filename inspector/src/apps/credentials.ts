export { isCredentialField, withoutCredentials } from '@synod/protocol/internal';
