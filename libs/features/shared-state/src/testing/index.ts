export { type AssertionChanges, type PasskeySigner, seededSigner, SoftwarePasskey } from './software-passkey';
