import { createHash, randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { SwarmClient } from '@concordat/client';
import { nativeHash, signatureSuite } from '@concordat/crypto';
import { genesisToJson, swarmId, toBase64Url } from '@concordat/protocol';
import { admissionBytes, type ClientRole } from '@concordat/shared-state';
import { clientOf, programOf, RELEASES } from '../../../e2e/released/builds';
import type { Swarm } from '../../../e2e/src/testing/swarm';
import { type ConnectClient, VALUE, withSwarm } from './measured-swarm';
import { type Figures, medianMs, mediansOf, ratioOf } from './timing';

/** The last release without admitted clients. */
const BASELINE = '0.3.0';
const WARM_UP_ROUNDS = 3;
const CALLS = 200;
const ADMITTED_AT_ONCE = 50;

const suite = signatureSuite('ed25519');

/** Admits a new key through a client that has the party's member key. Returns the private key. */
async function admit(
  swarm: Swarm,
  { clients }: SwarmClient,
  terms: { readonly party: string; readonly name: string; readonly role: ClientRole },
): Promise<Uint8Array> {
  const { publicKey, privateKey } = suite.generate();
  const proof = suite.sign(privateKey, admissionBytes(swarmId(nativeHash, swarm.genesis), terms.party, terms.name));
  await clients.admit({ ...terms, key: toBase64Url(publicKey), proof: toBase64Url(proof) });
  return privateKey;
}

/** Admits `count` clients, equally many for each party. */
async function admitMany(swarm: Swarm, connectClient: ConnectClient, count: number): Promise<void> {
  let admitted = 0;
  for (const [index, { name: party }] of swarm.members.entries()) {
    const member = await connectClient({ keyFile: join(swarm.folder, party, 'key.json') });
    const admitSome = async (): Promise<void> => {
      while (admitted < (count * (index + 1)) / swarm.members.length)
        await admit(swarm, member, { party, name: `agent-${admitted++}`, role: 'proposer' });
    };
    await Promise.all(Array.from({ length: ADMITTED_AT_ONCE }, admitSome));
    await member.close();
  }
}

async function round({ state, tickets }: SwarmClient): Promise<Figures> {
  // A restricted client may use only its own prefix.
  const prefix = `~${tickets.id ?? ''}/`;
  return {
    'put, ms': await medianMs(CALLS, (n) => state.put(`${prefix}${n}`, VALUE)),
    'get, ms': await medianMs(CALLS, (n) => state.get(`${prefix}${n}`)),
  };
}

/** Alternates between the release and each role, so that both swarms have served equally many calls. */
async function compare(
  released: SwarmClient,
  admitted: ReadonlyMap<string, SwarmClient>,
  rounds: number,
): Promise<void> {
  const roles = [...admitted].map(([role, client]) => ({ role, client, own: [] as Figures[], base: [] as Figures[] }));
  for (let count = -WARM_UP_ROUNDS; count < rounds; count++)
    for (const { role, client, own, base } of roles) {
      const ofRelease = await round(released);
      const ofRole = await round(client);
      console.log(
        count < 0 ? 'warm-up:' : `round ${count + 1}:`,
        BASELINE,
        mediansOf([ofRelease]),
        role,
        mediansOf([ofRole]),
      );
      if (count < 0) continue;
      base.push(ofRelease);
      own.push(ofRole);
    }
  console.table({
    [`${BASELINE}, token`]: mediansOf(roles.flatMap(({ base }) => base)),
    ...Object.fromEntries(roles.map(({ role, own }) => [`${role}, key proof`, mediansOf(own)])),
  });
  const ratios = roles.flatMap(({ role, own, base }) =>
    ['put', 'get'].map((call) => [`${role}: ${call} / ${BASELINE}`, ratioOf(own, call, base)]),
  );
  console.table(Object.fromEntries(ratios));
}

/** Admits one client of each measured role, and connects it to the first member with only its key. */
async function connectAdmitted(swarm: Swarm, connectClient: ConnectClient): Promise<Map<string, SwarmClient>> {
  const { name: party, url } = swarm.member(0);
  const member = await connectClient({ keyFile: join(swarm.folder, party, 'key.json') });
  const clients = new Map<string, SwarmClient>();
  for (const role of ['proposer', 'restricted'] as const) {
    const privateKey = await admit(swarm, member, { party, name: role, role });
    clients.set(role, await connectClient({ servers: [], members: [{ nodeId: party, url }], privateKey }));
  }
  console.log(`The swarm has ${(await member.clients.list()).length} admitted clients.`);
  await member.close();
  return clients;
}

/**
 * Compares put and get by clients that prove their keys in a swarm with many admitted clients, with the members and the
 * client of the baseline release and a token. All clients sign and verify, and call the first member over HTTP.
 */
export async function main(clients = '10000', rounds = '9'): Promise<void> {
  if (!/^\d+$/.test(clients) || !/^[1-9]\d*$/.test(rounds))
    throw new Error('pass a number of clients, and a number of rounds of at least 1.');
  const release = RELEASES.find(({ version }) => version === BASELINE);
  if (release === undefined) throw new Error(`releases/releases.json does not list ${BASELINE}.`);
  const program = programOf(release, 'consensus-node');
  const folder = mkdtempSync(join(tmpdir(), 'concordat-bench-'));
  const environment = { API_TOKENS_FILE: join(folder, 'tokens.json') };
  const token = randomUUID();
  const entry = { name: 'agent', role: 'proposer', token_sha256: createHash('sha256').update(token).digest('hex') };
  writeFileSync(environment.API_TOKENS_FILE, JSON.stringify([entry]));
  await withSwarm({ environment }, async (swarm, connectClient) => {
    await admitMany(swarm, connectClient, Number(clients));
    const admitted = await connectAdmitted(swarm, connectClient);
    await withSwarm({ environment, program, protocol: release.protocol }, async (old) => {
      const { privateKey } = suite.generate();
      const released = await clientOf(release).connect({
        servers: old.member(0).url,
        genesis: genesisToJson(old.genesis),
        token,
        privateKey,
      });
      await compare(released, admitted, Number(rounds)).finally(() => released.close());
    });
  }).finally(() => rmSync(folder, { recursive: true }));
}
