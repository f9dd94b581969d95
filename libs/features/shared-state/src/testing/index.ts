export { type AssertionChanges, type PasskeySigner, seededSigner, SoftwarePasskey } from './software-passkey';
export { registrationBy, type RegistrationChanges, signInBy } from './passkey-ceremonies';
