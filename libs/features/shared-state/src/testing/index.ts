export { type AssertionChanges, type PasskeySigner, seededSigner, SoftwarePasskey } from './software-passkey';
export { PasskeyBench } from './passkey-bench';
export { registrationBy, type RegistrationChanges, signInBy } from './passkey-ceremonies';
export { Bench, idOf } from './bench';
export { ClientBench } from './client-bench';
export { replacement } from './replacement';
