// Creates what a deployment needs: keys, certificates, the broker's configuration and Kubernetes Secrets.
export { brokerConfig } from './broker-config';
export { Files } from './files';
export type { BrokerRole, Identity } from './identities';
export { identitySecrets, restoreIdentities } from './kubernetes/identity-secrets';
export { SecretStore } from './kubernetes/secret-store';
export { storeSecrets } from './kubernetes/store-secrets';
export { nkeyIn } from './nkeys';
export { provision, type ProvisionOptions } from './provision';
export { grantAccess, revokeAccess } from './party/clients';
export { foundParty, type FoundingTerms } from './party/found-party';
export { initParty, renewParty } from './party/init-party';
export { checkQuorum, partyChange, tableAfter, type PartyChange } from './party/party-change';
export { addressOf, PartyFolder } from './party/party-folder';
export { partyServices } from './party/party-services';
export { distrustParty, trustParties } from './party/peers';
export { fingerprintOf, partyDigest, readPublicFile, type Party } from './party/public-file';
