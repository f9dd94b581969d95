import 'reflect-metadata';
import { encodeEvidence } from '@concordat/evidence';
import { signatureSuite } from '@concordat/crypto';
import { appoint, type MemberCommand, NoteWriter, type KeySigner, type SignedNote } from '@concordat/guards';
import {
  encodeSystemRequest,
  fromBase64Url,
  isRefusal,
  parseSystemRequest,
  toBase64Url,
  view,
} from '@concordat/protocol';
import { systemClock } from '../clocks/system-clock';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';
import { type Approved } from '../control/approvals';
import { FakeMember, MEMBER_KEYS, OPERATOR } from '../testing/fake-member';
import { httpAppOf } from '../testing/http-app-of';

const suite = signatureSuite('ed25519');
const signerOf = ({ publicKey, privateKey }: { publicKey: Uint8Array; privateKey: Uint8Array }): KeySigner => ({
  publicKey,
  sign: suite.prepareSigner(privateKey),
});

describe("a member's control endpoint", () => {
  let member: FakeMember;
  let app: NestFastifyApplication;
  let orchestrator: NoteWriter;

  beforeEach(async () => {
    // Stop the clock of the member's rate limits and of its time budget for proofs.
    jest.spyOn(systemClock, 'monotonicMs').mockReturnValue(systemClock.monotonicMs());
    member = new FakeMember();
    app = await httpAppOf(member);
    const signer = signerOf(suite.generate());
    const guard = {
      nodeId: 'o',
      role: 'orchestrator',
      publicKey: signer.publicKey,
      until: Date.now() + 3_600_000,
    } as const;
    const appointment = appoint(member.swarmId, guard, signerOf(OPERATOR));
    orchestrator = new NoteWriter(member.swarmId, signer, Date.now, appointment);
  });
  afterEach(() => {
    // A pending request would otherwise be executed after Jest has ended this file.
    member.decide();
    jest.restoreAllMocks();
    return app.close();
  });

  type Answer = { readonly status: number; readonly text: string; readonly approval: Approved | undefined };
  async function post(note: SignedNote | object): Promise<Answer> {
    const response = await app.inject({ method: 'POST', url: '/api/v1/control', payload: note });
    const body = response.json<{ done?: string; approval?: Approved; error?: { code: string; message: string } }>();
    const { error } = body;
    const text = error === undefined ? (body.done ?? '') : `${error.code}: ${error.message}`;
    return { status: response.statusCode, text, approval: body.approval };
  }
  const ask = (command: MemberCommand): Promise<Answer> => post(orchestrator.write('command', command));
  const leave = { kind: 'view-change', epoch: 0, view: 2 } as const;

  it('accepts commands only from an operator or an authorized threat response service (orchestrator)', async () => {
    expect((await ask(leave)).status).toBe(200);
    const operator = new NoteWriter(member.swarmId, signerOf(OPERATOR), Date.now);
    expect((await post(operator.write('command', { kind: 'reconcile' }))).status).toBe(200);
    expect(member.obeyed).toEqual(['gives up view 2', 'reconciles']);
    const stranger = new NoteWriter(member.swarmId, signerOf(suite.generate()), Date.now);
    for (const note of [stranger.write('command', { kind: 'reconcile' }), {}, { value: 1 }])
      expect(await post(note)).toMatchObject({ status: 403, text: expect.stringContaining('UNAUTHORISED') as string });
  });

  it('accepts a view-change command only if it names the current view, and rejects a second command sent immediately afterwards', async () => {
    expect(await ask({ ...leave, view: 1 })).toMatchObject({ status: 409 });
    expect(await ask({ ...leave, epoch: 1 })).toMatchObject({ status: 409 });
    expect(await ask(leave)).toMatchObject({ status: 200, text: 'requests a view change to leave view 2' });
    expect((await ask(leave)).text).toMatch(
      /^REQUEST_REFUSED: this member recently changed its view on request: retry in \d+ s$/,
    );
    expect(member.obeyed).toEqual(['gives up view 2']);
  });

  it('acknowledges a view-change command but takes no action if the member is itself the leader', async () => {
    const state = { ...member.state(), view: view(1) };
    member.state = () => state;
    expect(await ask({ ...leave, view: 1 })).toMatchObject({
      status: 200,
      text: expect.stringContaining('only the other members request the view change') as string,
    });
    expect(member.obeyed).toEqual([]);
  });

  it("applies the member's minimum client rate limit when told to set a lower one, and does not throttle system requests", async () => {
    expect((await ask({ kind: 'limit-clients', requests_per_second: 1, for_ms: 600_000 })).text).toMatch(
      /^accepts at most 2 /,
    );
    const propose = async (): Promise<number> =>
      (await app.inject({ method: 'POST', url: '/api/v1/propose', payload: { value: 1 } })).statusCode;
    const statuses = [await propose(), await propose(), await propose(), await propose(), await propose()];
    expect(statuses.filter((status) => status === 429)).toHaveLength(3);
    const own = {
      value: new Uint8Array(1),
      priority: 'normal',
      proposer: '',
      metadata: new Uint8Array(0),
      timeoutMs: 5_000,
    } as const;
    expect(await member.gateway.propose({ ...own, category: 'system' })).toHaveProperty('proposalId');
  });

  it("approves suspending a member's voting rights only with valid evidence of that member's misbehaviour", async () => {
    const proof = toBase64Url(encodeEvidence(member.equivocation(3, 'commit', 7)));
    const isolate = { kind: 'approve-isolation', node_id: 'n3', proof } as const;
    const { approval } = await ask(isolate);
    expect(approval?.operation).toEqual({ kind: 'isolate', nonce: 1, node_id: 'n3', proof });
    expect(approval?.key).toBe(toBase64Url(MEMBER_KEYS[1]?.publicKey ?? new Uint8Array(0)));
    expect((await ask({ ...isolate, node_id: 'n2' })).text).toMatch(
      /does not prove that n2 misbehaved: the proof is about n3/,
    );
    expect((await ask({ ...isolate, node_id: 'n9' })).text).toMatch(/n9 is not a member/);
    const forged = toBase64Url(fromBase64Url(proof).map((byte, index) => (index === 100 ? byte ^ 1 : byte)));
    expect(await ask({ ...isolate, proof: forged })).toMatchObject({ status: 409, approval: undefined });
  });

  it("returns a signed approval to suspend a member's voting rights, from which a well-formed membership change can be built", async () => {
    const proof = toBase64Url(encodeEvidence(member.equivocation(3, 'commit', 7)));
    const { approval } = await ask({ kind: 'approve-isolation', node_id: 'n3', proof });
    if (approval === undefined) throw new Error('it approves');
    const { operation, key, signature } = approval;
    const approvals = [{ publicKey: fromBase64Url(key), signature: fromBase64Url(signature) }];
    const request = parseSystemRequest(encodeSystemRequest({ operation, approvals }));
    expect(isRefusal(request)).toBe(false);
  });

  it("refuses to approve restoring a member's voting rights if they are not suspended", async () => {
    const release = { kind: 'approve-release', node_id: 'n3' } as const;
    expect((await ask(release)).text).toMatch(/n3 is not isolated/);
  });
});
