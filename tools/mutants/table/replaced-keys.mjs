import { patch, test } from './build.mjs';

const CHECK = 'client/clients/key-check';
const ACCESS = 'node/access/member-access';
const KEYS = 'node/access/known-keys';
const PARTY = 'provisioning/clients/clients';
const REPLACED = 'provisioning/clients/replaced-keys';
const WITHDRAW = 'provisioning/clients/withdraw-credentials';
const OLD_TOKEN = 'withdraws the token and nkey of the old key, and issues others for the new one';

/** @type {[name: string, rule: string, change: [string, string, string], killer: [spec: string, title?: string]][]} */
const ROWS = [
  [
    'new-key-acts-before-change',
    'A key that names a client sends no request before the operators have applied the change.',
    [CHECK, 'client === null && id !== keyId', 'false'],
    [CHECK],
  ],
  [
    'new-key-acts-under-wrong-id',
    'A client begins no action unless it knows the id under which members record it.',
    [CHECK, 'client !== null && client.id !== id', 'false'],
    [CHECK],
  ],
  [
    'ticket-starts-under-wrong-id',
    'An executor checks its id before it starts a ticket.',
    [CHECK, "'ask', 'start'", "'ask'"],
    [CHECK],
  ],
  [
    'old-key-keeps-connections',
    "A replacement ends the old key's WebSockets and waiting calls.",
    [KEYS, 'currentKeyId(recorded) !== keyId', 'false'],
    [ACCESS, 'ends idle WebSockets and long polls (replaced key)'],
  ],
  [
    'old-key-keeps-token-at-member',
    'A member refuses the token that was issued with a replaced key.',
    [ACCESS, 'if (known === REPLACED) return replaced();', 'if (known === REPLACED) return token;'],
    [ACCESS, "proves nothing under the old key's id, and ends the old key's token"],
  ],
  [
    'new-key-ignores-local-revocation',
    "A party's waiting revocation applies to its client's new key.",
    [KEYS, 'id === keyId ? [] :', 'true ? [] :'],
    [ACCESS, "is refused as soon as its party has revoked the client, but not for the old key's late update"],
  ],
  [
    'old-key-keeps-nkey',
    'A party withdraws the token and nkey of a replaced key.',
    [WITHDRAW, ' || isReplaced(client, record) || ', ' || '],
    [PARTY, OLD_TOKEN],
  ],
  [
    'new-token-bound-to-old-key',
    'A new token ends with the new key.',
    ['provisioning/clients/refresh-client', 'bindToken(folder, name, keyId)', 'bindToken(folder, name, result.id)'],
    [PARTY, OLD_TOKEN],
  ],
  [
    'withdrawn-token-issued-again',
    'A withdrawn token is never accepted again.',
    ['provisioning/clients/refresh-client', 'rmSync(file, { force: true })', 'void file'],
    [PARTY, 'never accepts a withdrawn token again, also in the directory of a client that keeps its key'],
  ],
  [
    'lagging-member-withdraws-new-token',
    "A member that has not executed a replacement does not end the new key's credentials.",
    [REPLACED, '(client.replaced_at ?? 0) < (replaced?.revision ?? 0)', 'false'],
    [PARTY, 'keeps the new credentials while its member still has the revoked key'],
  ],
  [
    'old-revocation-ends-new-key',
    'A revocation that the swarm has executed is not ordered again after a replacement.',
    ['provisioning/clients/replace-key', "store?.discard(client.id, 'revoke_client');", ''],
    [PARTY, 'continues a revoked client, and drops the revocation that its member would order again'],
  ],
  [
    'renewal-revokes-replaced-admin',
    "`party renew` does not revoke the party's own client after its key was replaced.",
    ['provisioning/party/admin-client', 'clientIdIn(earlier) === clientIdOf(key)', 'key.clientId !== undefined'],
    [PARTY, "does not revoke the party's own client when its directory has the old key or the new one"],
  ],
];

/** Mutants of the rules by which clients, members and parties follow the replacement of a client's key. */
export const REPLACED_KEYS = ROWS.map(([name, rule, change, killer]) => ({
  name,
  section: '17.6',
  rule,
  patches: [patch(...change)],
  killers: [test(...killer)],
}));
