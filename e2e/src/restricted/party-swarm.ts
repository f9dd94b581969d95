import { createHash, randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, type SwarmClient } from '@concordat/client';
import { accessProver } from '@concordat/client/internal';
import {
  type ClientSigner,
  createClientSigner,
  createInvitation,
  createKeyFile,
  nativeHash,
  readKeyFile,
  signatureSuite,
} from '@concordat/crypto';
import { type Digest, genesisToJson, millis, swarmId, toBase64Url } from '@concordat/protocol';
import { admissionBytes, type ClientRole, encodeStateRequest, type StateRequest } from '@concordat/shared-state';
import { until } from '@concordat/until';
import { ApproverDevice, overHttp } from '../testing/approver-device';
import { type MemberProcess, Swarm, type SwarmOptions } from '../testing/swarm';

/** An admitted client that authenticates only by its key. */
export interface Agent {
  readonly id: string;
  readonly keyFile: string;
  readonly client: SwarmClient;
  readonly signer: ClientSigner;
  readonly proofFor: (node: string) => string;
}

let lastNonce = 0n;

/** Returns the request of `submit_state` for one state request. */
export function envelopeOf(signer: ClientSigner, request: StateRequest): { readonly envelope: string } {
  const fixed = { category: 'state', priority: 'normal', proposer: '', metadata: new Uint8Array(0) } as const;
  const requests = [{ ...fixed, expiresAt: millis(Date.now() + 60_000), value: encodeStateRequest(request) }];
  return { envelope: toBase64Url(signer.signEnvelope({ firstNonce: ++lastNonce, requests }).bytes) };
}

/** Four members that refuse anonymous callers. Each member is a party. */
export class PartySwarm {
  readonly id: Digest;
  private readonly clients: SwarmClient[] = [];

  private constructor(
    readonly swarm: Swarm,
    readonly folder: string,
    /** A proposer's token, and the settings with which a service accepts it. */
    readonly token: string,
    readonly settings: Readonly<Record<string, string>>,
  ) {
    this.id = swarmId(nativeHash, swarm.genesis);
  }

  static async start(options: SwarmOptions = {}): Promise<PartySwarm> {
    const folder = mkdtempSync(join(tmpdir(), 'concordat-parties-'));
    const token = randomUUID();
    const environment = { API_TOKENS_FILE: join(folder, 'tokens.json') };
    const digest = createHash('sha256').update(token).digest('hex');
    writeFileSync(
      environment.API_TOKENS_FILE,
      JSON.stringify([{ name: 'admin', role: 'proposer', token_sha256: digest }]),
    );
    return new PartySwarm(await Swarm.start({ ...options, environment }), folder, token, environment);
  }

  /** Connects to all members with a key, by default the operator's. */
  async connect(keyFile = join(this.swarm.folder, 'operator.json')): Promise<SwarmClient> {
    const members = this.swarm.members.map(({ name, url }) => ({ nodeId: name, url }));
    const client = await connect({ members, genesis: genesisToJson(this.swarm.genesis), keyFile });
    this.clients.push(client);
    return client;
  }

  /** Admits a new key, and waits until every member accepts it. */
  async admit(party: string, name: string, role: ClientRole = 'restricted'): Promise<Agent> {
    const keyFile = join(this.folder, `${name}.json`);
    const { privateKey } = createKeyFile(keyFile, 'ed25519');
    const signer = createClientSigner({
      suite: signatureSuite('ed25519'),
      privateKey,
      hash: nativeHash,
      swarmId: this.id,
    });
    const proof = toBase64Url(signer.sign(admissionBytes(this.id, party, name)));
    const { clients } = await this.connect(join(this.swarm.folder, party, 'key.json'));
    const { id } = await clients.admit({ party, name, role, key: toBase64Url(signer.publicKey), proof });
    const prover = accessProver(signer, nativeHash, this.id);
    const proofFor = (node: string): string => prover.proofFor(node);
    for (const member of this.swarm.members) {
      const headers = { authorization: `Bearer ${proofFor(member.name)}` };
      const isAccepted = async (): Promise<boolean> =>
        (await member.post('/api/v1/clients/lookup', { clients: [] }, headers)).status === 200;
      await until(`${member.name} accepts ${name}`, isAccepted);
    }
    return { id, keyFile, signer, proofFor, client: await this.connect(keyFile) };
  }

  /** Enrols a passkey at a member. */
  enrol({ name: party, url }: MemberProcess, name: string): Promise<ApproverDevice> {
    const scope = {
      ...readKeyFile(join(this.swarm.folder, party, 'key.json')),
      swarmId: this.id,
      origin: 'http://localhost',
    };
    const token = createInvitation(scope, { name, invitedAt: 0, expiresAtSeconds: 2 ** 32 });
    return new ApproverDevice(party, `${scope.origin}/approve#invite=${token}`, overHttp(url)).enrol();
  }

  /** Writes a context with an agent's key, and returns its file. */
  writeContext({ keyFile }: Agent): string {
    const file = join(this.folder, 'context.json');
    const context = {
      format: 'concordat.context.v1',
      swarm_id: this.id,
      genesis: join(this.swarm.folder, 'genesis.json'),
      servers: [],
      members: this.swarm.members.map(({ name, url }) => ({ node_id: name, url })),
      key: keyFile,
    };
    writeFileSync(file, JSON.stringify(context));
    return file;
  }

  async stop(): Promise<void> {
    await Promise.allSettled(this.clients.map((client) => client.close()));
    await this.swarm.stop();
    rmSync(this.folder, { recursive: true, force: true });
  }
}
