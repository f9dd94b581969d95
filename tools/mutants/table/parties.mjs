import { patch, test } from './build.mjs';

/**
 * @param {string} name
 * @param {string} rule
 * @param {[file: string, find: string, replace: string]} change
 * @param {string} [title]
 */
function mutant(name, rule, [file, find, replace], title) {
  const source = file === 'presence' || file.includes('/') ? file : `party/${file}`;
  const spec = ['presence', 'party-change'].includes(file) ? source : source.replace(/^(\w+)\/.*/, '$1/$1');
  return {
    name: `party-${name}`,
    section: '13.6',
    rule,
    patches: [patch(`provisioning/${source}`, find, replace)],
    killers: [test(`provisioning/${spec}`, title)],
  };
}

/** Mutants of the code with which several parties found and change a swarm. */
export const PARTIES = [
  {
    name: 'broker-reloads-change-of-trust',
    section: '13',
    rule: "A change of the trusted authorities' keys restarts the NATS server, which closes its open routes.",
    patches: [patch('provisioning/party/party-services', 'return authorityKeysIn(text);', "return '';")],
    killers: [
      test(
        'provisioning/party/party',
        "restarts a service if a trusted authority's key changes, but not if certificates are renewed",
      ),
    ],
  },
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
    'A party leaves a swarm that has decided only with --abandon.',
    ['switch-swarm', 'hasDecided && !mayAbandon', 'false'],
    "can be redone with other files until this party's member has decided a request",
  ),
  mutant(
    'votes-forgotten',
    'A member that returns to a genesis gets its earlier votes back.',
    ['switch-swarm', 'existsSync(join(archiveOf(next), name))', 'false'],
    "restores the member's votes when an earlier genesis is built again",
  ),
  mutant(
    'votes-deleted',
    'A party cannot return to a genesis for which its votes are lost.',
    ['switch-swarm', 'noteVotes(folder, current);', ''],
    'refuses an earlier genesis if the votes that were set aside have been deleted',
  ),
  mutant(
    'genesis-copied-back',
    'A member does not start with a genesis for which its votes are set aside.',
    ['party-services', '!existsSync(folder.path(VOTING_STATE))', 'false'],
    'does not start with a copy of an earlier genesis until the votes are restored',
  ),
  mutant(
    'genesis-without-votes',
    'A member cannot start while its votes are being moved.',
    ['switch-swarm', "rmSync(folder.path('genesis.json'), { force: true });", ''],
    'leaves no genesis while the votes are only partly moved, and completes the move when it is repeated',
  ),
  mutant(
    'founded-while-running',
    'The genesis does not change while a service runs.',
    ['switch-swarm', 'running.includes(true)', 'false'],
    'refuses another genesis while a service runs',
  ),
  mutant(
    'address-with-two-authorities',
    "Another party's authority is never trusted for a party's own address.",
    ['party-context', 'origins.indexOf(origins[index]) === index', 'true'],
    "leaves a party that claims its own member's local address out of its context",
  ),
  mutant('no-lock', "One command at a time changes a party's directory.", [
    'presence',
    'other === undefined && (await isUp(own.path))',
    'true',
  ]),
  mutant(
    'token-despite-limits',
    'A client with a role, quota or expiry gets no token and no nkey.',
    ['clients/grant-client', 'hasLimits({ quota: {}, expires_at: null, ...terms })', 'false'],
    'refuses a token or an nkey for a client with limits',
  ),
  mutant(
    'token-after-limits',
    'A client that gets a limit loses its token and nkey.',
    ['clients/change-client', 'folder !== undefined && isLimited', 'false'],
    'takes the token and nkey from a client that gets a limit, and keeps its other terms',
  ),
  mutant(
    'token-after-revocation',
    'A party withdraws the token and nkey of a client that the operators have revoked.',
    ['clients/replaced-keys', 'revokeCredentials(folder, name);', ''],
    'withdraws the credentials of a revoked or freed client, and releases its name',
  ),
  mutant(
    'token-after-freeing',
    'A party that learns of a revocation only after the client was freed also withdraws its credentials.',
    ['clients/withdraw-credentials', "state !== 'admitted'", "state === 'revoked'"],
    'withdraws the credentials of a revoked or freed client, and releases its name',
  ),
  mutant(
    'token-after-expiry',
    'A token and an nkey do not outlast the expiry of their client.',
    ['clients/change-client', ' || expires_at !== null', ''],
    'withdraws the credentials of a client with an expiry, a role or a quota, which stays admitted',
  ),
  mutant(
    'withdrawal-for-foreign-limits',
    "A departed party's limits do not end the credentials that another party has issued.",
    ['clients/withdraw-credentials', 'client.party === party && ', ''],
    "keeps the credentials of an active client, also while its key has a departed party's limits",
  ),
  mutant(
    'withdrawal-by-name',
    'A withdrawal does not affect a new client with the same name.',
    [
      'clients/withdraw-credentials',
      'losingRecord(holders, client, folder.name)',
      'folder.clients.record(client.name)',
    ],
    'waits for a running command, and keeps the credentials of the client to which that command gives the name',
  ),
  mutant(
    'request-for-another-name',
    'A party admits a key only under the name that the client has signed.',
    ['clients/admission', 'if (isSigned)', 'if (true)'],
    'admits a key from a request only under the signed name',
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
];
