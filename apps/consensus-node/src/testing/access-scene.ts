import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { ACCESS_RELOAD_MS, type ErrorBody } from '@concordat/api';
import { createClientSigner, createSigner, type KeyPair, nativeHash, signatureSuite } from '@concordat/crypto';
import {
  accessBytes,
  type AccessProof,
  clientId,
  encodeAccessProof,
  type Envelope,
  type EnvelopeBody,
  nodeId,
  toBase64Url,
} from '@concordat/protocol';
import { type AccessPolicy, type ApproverPage, createAccessPolicy, permissionsOf } from '@concordat/service';
import {
  admissionBytes,
  type AdmitClient,
  encodeStateRequest,
  isFailure,
  replacementBytes,
  type StateRequest,
} from '@concordat/shared-state';
import { createMetrics } from '@concordat/telemetry';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';
import { ClientChanges } from '../access/client-changes';
import { MemberAccess } from '../access/member-access';
import { serveLive } from '../live/serve-live';
import { FakeMember, MEMBER_KEYS, OPERATOR } from './fake-member';
import { createHttpApp } from './http-app-of';
import { Watcher } from './watcher';

const suite = signatureSuite('ed25519');

function keyOf(name: string): KeyPair {
  const privateKey = createHash('sha256').update(name).digest();
  return { privateKey, publicKey: suite.publicKeyOf(privateKey) };
}

/** Returns the id of the client with this full name. */
export const idOf = (name: string): string => clientId(nativeHash, keyOf(name).publicKey);

/** The fake member n1 with its real API and authentication. The token `secret` belongs to the client `n1/own`. */
export class AccessScene {
  readonly member = new FakeMember();
  private readonly folder = mkdtempSync(join(tmpdir(), 'concordat-access-'));
  readonly directory = join(this.folder, 'changes');
  readonly changes = new ClientChanges(this.directory);
  app!: NestFastifyApplication;
  protected readonly approvers?: (accessPolicy: AccessPolicy, access: MemberAccess) => ApproverPage;
  private stopLive: (() => void) | undefined;
  private nonce = 1_000n;

  async start(requestsPerSecond = 0): Promise<this> {
    const { member } = this;
    const file = join(this.folder, 'tokens.json');
    const digest = createHash('sha256').update('secret').digest('hex');
    writeFileSync(
      file,
      JSON.stringify([{ name: 'own', role: 'proposer', token_sha256: digest, client: idOf('n1/own') }]),
    );
    const settings = { API_TOKENS_FILE: file, CLIENT_REQUESTS_PER_SECOND: requestsPerSecond };
    const accessPolicy = createAccessPolicy(settings, permissionsOf('member'), []);
    const access = new MemberAccess(member, accessPolicy.access, this.changes);
    accessPolicy.access = access;
    const approvers = this.approvers?.(accessPolicy, access);
    const onFatal = (error: unknown): void => expect(error).toBeUndefined();
    const parts = { member, accessPolicy, approvers, logger: { error: onFatal }, onFatal };
    this.app = await createHttpApp({ ...parts, metrics: createMetrics(undefined, { processMetrics: false }) });
    this.stopLive = serveLive(this.app.getHttpServer(), parts);
    await this.app.listen(0, '127.0.0.1');
    return this;
  }

  async stop(): Promise<void> {
    this.stopLive?.();
    this.member.shared.stop();
    await this.app.close();
    rmSync(this.folder, { recursive: true });
  }

  admission(client: string, terms: Partial<AdmitClient> = {}): AdmitClient {
    const [party = '', own = ''] = client.split('/');
    const { name = own } = terms;
    const { privateKey, publicKey } = keyOf(client);
    const proof = toBase64Url(suite.sign(privateKey, admissionBytes(this.member.swarmId, party, name)));
    return { op: 'admit_client', party, name, key: toBase64Url(publicKey), role: 'proposer', proof, ...terms };
  }

  admit(client: string, terms: Partial<AdmitClient> = {}): void {
    this.execute(client.slice(0, 2), this.admission(client, terms));
  }

  revoke(client: string): void {
    this.execute(client.slice(0, 2), { op: 'revoke_client', id: idOf(client) });
  }

  /** Gives a client the key that has the name `key`. */
  replace(client: string, key: string): void {
    const { privateKey, publicKey } = keyOf(key);
    const id = idOf(client);
    const proof = toBase64Url(suite.sign(privateKey, replacementBytes(this.member.swarmId, id)));
    this.apply(this.envelope(OPERATOR, { op: 'replace_client_key', id, key: toBase64Url(publicKey), proof }));
  }

  /** Signs a request with a client's key. */
  envelope(signer: string | KeyPair, request: StateRequest): Envelope {
    const key = typeof signer === 'string' ? keyOf(signer) : signer;
    const { swarmId } = this.member;
    return createClientSigner({ ...key, suite, hash: nativeHash, swarmId }).signEnvelope(this.bodyOf(request));
  }

  /** Executes a request that a party's gateway has signed, and expects it to succeed. */
  execute(party: string, request: StateRequest): void {
    const { swarmId, committee } = this.member;
    const key = MEMBER_KEYS[committee.indexOf(party) ?? 0] as KeyPair;
    const signer = createSigner({ ...key, suite, hash: nativeHash, domain: { swarmId, tableHash: committee.hash } });
    const envelope = signer.signEnvelope({
      signer: { kind: 'gateway', nodeId: nodeId(party), acceptedView: this.member.state().view },
      ...this.bodyOf(request),
    });
    this.apply(envelope);
  }

  private bodyOf(request: StateRequest): Pick<EnvelopeBody, 'firstNonce' | 'requests'> {
    const fields = { proposer: '', expiresAt: this.member.now(), metadata: new Uint8Array(0) };
    return {
      firstNonce: this.nonce++,
      requests: [{ ...fields, category: 'state', priority: 'normal', value: encodeStateRequest(request) }],
    };
  }

  private apply(envelope: Envelope): void {
    const { sharing, shared } = this.member;
    expect(sharing.execute([envelope])[0]?.results.filter((result) => result === null || isFailure(result))).toEqual(
      [],
    );
    shared.look();
  }

  /** Writes changes by their numbers, and waits for the time after which a member promises to apply them. */
  async queue(requests: Readonly<Record<number, object>>): Promise<void> {
    mkdirSync(this.directory, { recursive: true });
    for (const [number, request] of Object.entries(requests))
      writeFileSync(join(this.directory, `${number}.json`), JSON.stringify({ request }));
    await pause(ACCESS_RELOAD_MS);
  }

  proof(signer: string | KeyPair, changed: Partial<AccessProof> = {}, swarmId = this.member.swarmId): string {
    const { privateKey, publicKey } = typeof signer === 'string' ? keyOf(signer) : signer;
    const expiresAt = this.member.clock() + 1_000;
    const claim = { client: clientId(nativeHash, publicKey), nodeId: 'n1', expiresAt, ...changed };
    return encodeAccessProof({ ...claim, signature: suite.sign(privateKey, accessBytes(swarmId, claim)) });
  }

  /** Calls a route under `/api/v1/`, and returns `OK`, or the code and message of the error. */
  async call(bearer: string, path = 'cluster/epochs', payload?: object, remoteAddress = '127.0.0.1'): Promise<string> {
    const response = await this.app.inject({
      url: `/api/v1/${path}`,
      headers: { authorization: `Bearer ${bearer}` },
      remoteAddress,
      ...(payload && { method: 'POST', payload }),
    });
    const { error } = response.json<Partial<ErrorBody>>();
    return error === undefined ? 'OK' : `${error.code}: ${error.message}`;
  }

  async socket(bearer: string): Promise<Watcher> {
    const url = `${(await this.app.getUrl()).replace('http', 'ws')}/ws/agent`;
    return new Watcher(url, { protocols: ['concordat.v1', `concordat.bearer.${bearer}`] }).opened();
  }
}
