import { patch, test } from './build.mjs';

/**
 * @param {string} name
 * @param {string} rule
 * @param {[file: string, find: string, replace: string]} change
 * @param {string} title
 */
const mutant = (name, rule, [file, find, replace], title) => ({
  name: `party-${name}`,
  section: '13.6',
  rule,
  patches: [patch(`provisioning/party/${file}`, find, replace)],
  killers: [test(`provisioning/party/${file === 'party-change' ? file : 'party.gate'}`, title)],
});

/** Mutants of the code with which several parties found and change a swarm. */
export const PARTIES = [
  mutant(
    'file-order',
    'The genesis does not depend on the order of the files.',
    ['found-party', '(a.name < b.name ? -1 : 1)', '0'],
    'produces the same genesis configuration for any order of the files',
  ),
  mutant(
    'fingerprint-of-names',
    'The swarm id covers the whole of each public file.',
    ['found-party', 'sha256(parties.map(partyDigest)', 'sha256(parties.map(({ name }) => name)'],
    "produces a different genesis configuration even if only one party's network address changes",
  ),
  mutant(
    'own-file-substituted',
    'A party founds only a swarm that lists its own keys.',
    ['found-party', '!parties.map(partyDigest).includes(partyDigest(folder.own()))', 'false'],
    "fails if the local party's identity file was replaced by another with the same party name",
  ),
  mutant(
    'founded-twice',
    'The genesis of a member that has run never changes.',
    ['found-party', "existsSync(folder.path('member', 'key.json.voting-state'))", 'false'],
    "can be redone before this party's member has first started, but not afterwards",
  ),
  mutant(
    'any-host',
    'A public file cannot add text to a NATS configuration.',
    ['public-file', 'ipAddress.safeParse(text).success', 'true'],
    'rejects a file with configuration injected into its host name',
  ),
  mutant(
    'second-authority',
    'A party has one certificate authority.',
    ['public-file', 'isAlone && ', ''],
    'rejects a file with two CA certificates',
  ),
  mutant(
    'unsigned-file',
    "A party's authority signs its public file.",
    ['public-file', '!isSigned', 'false'],
    'rejects a file that was modified after signing',
  ),
  mutant(
    'copied-key',
    'Each key signs to which party it belongs.',
    ['public-file', '!isOwned', 'false'],
    "rejects a file with another party's operator key",
  ),
  mutant(
    'shared-address',
    'No two parties share a name, an address or a key.',
    ['peers', 'owner !== undefined', 'false'],
    "rejects a file with another party's address",
  ),
  mutant(
    'authority-exchanged',
    "A file cannot take over a trusted party's name.",
    ['peers', 'authorityKeyOf(earlier) !== authorityKeyOf(party)', 'false'],
    "accepts a different CA for another organisation only after removing that organisation's old CA from its trust list",
  ),
  mutant(
    'all-authorities-trusted',
    "A member trusts only its own party's authority.",
    ['configure-party', "NATS_TLS_CA_FILE: '../ca.pem'", "NATS_TLS_CA_FILE: '../broker/parties-ca.pem'"],
    "trusts the other organisations' CAs for connections between NATS servers, but not for client connections",
  ),
  mutant(
    'renewed-by-new-authority',
    'A renewal never creates an authority.',
    ['init-party', '!hasAuthorityKey(folder, before)', 'false'],
    'cannot renew its expiring TLS certificates while the files of its own CA are missing',
  ),
  mutant(
    'guards-stay',
    "A party's guards leave with it.",
    ['party-change', 'nodeId === serviceName(name, role)', 'false'],
    'replaces a party',
  ),
  mutant(
    'minority-threshold',
    'Adding a party keeps the threshold a majority.',
    ['party-change', 'majorityOf(table.operators.length + 1)', '1'],
    'raises the number of required operator approvals to remain a majority',
  ),
  mutant(
    'change-without-quorum',
    'The healthy members are a quorum after a change of parties.',
    ['party-change', 'votes < needed', 'false'],
    'is refused unless the healthy existing members alone would form a quorum after the change',
  ),
];
