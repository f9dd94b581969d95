import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nativeHash, signatureSuite } from '@concordat/crypto';
import { appoint, NoteWriter, type KeySigner, type ProtectionLevel, type SignedNote } from '@concordat/guards';
import { type Bus } from '@concordat/nats';
import { createEpochTable, digest, type Genesis, nodeId, swarmId, utf8Text } from '@concordat/protocol';
import { createOrchestratorMetrics } from './metrics';
import { Orchestrator, type OrchestratorOptions } from './orchestrator';
import { SavedState } from './saved-state';

const suite = signatureSuite('ed25519');
const signerOf = (): KeySigner => {
  const { publicKey, privateKey } = suite.generate();
  return { publicKey, sign: suite.prepareSigner(privateKey) };
};
const [operator, guard] = [signerOf(), signerOf()];
const members = [0, 1, 2, 3].map((at) => ({ nodeId: nodeId(`n${at}`), publicKey: signerOf().publicKey }));
const genesis: Genesis = {
  ...{ swarm: 'test', random: digest('a'.repeat(64)) },
  table: createEpochTable({ members, operators: [operator.publicKey] }),
};
const id = swarmId(nativeHash, genesis);
const until = Date.now() + 3_600_000;
const appointment = appoint(id, { nodeId: 'o', role: 'orchestrator', publicKey: guard.publicKey, until }, operator);

const folder = mkdtempSync(join(tmpdir(), 'concordat-orchestrator-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Creates an orchestrator that gets no response from any member, and records what it publishes. */
function begun(saved: OrchestratorOptions['saved']) {
  const published: string[] = [];
  const said: unknown[] = [];
  const bus = {
    maxPayloadBytes: 1 << 20,
    status: () => 'connected',
    subscribe: () => undefined,
    publish: (subject: string, bytes: Uint8Array) => {
      published.push(subject);
      said.push(JSON.parse(utf8Text(bytes)));
      return true;
    },
    request: () => Promise.reject(new Error('away')),
  } as unknown as Bus;
  const silent = (): void => undefined;
  const orchestrator = new Orchestrator({
    identity: { nodeId: 'o', swarmId: id, genesis, signer: guard, appointment },
    ...{ bus, saved, level: 'standard', metrics: createOrchestratorMetrics() },
    logger: { info: silent, warn: silent, error: silent },
  });
  return { orchestrator, published, said };
}
const WITHOUT_PROGRESS = {
  readProgress: () => ({ swarm_id: id, epoch: 0, revision: 0 }),
  writeProgress: () => undefined,
};
const level = (orchestrator: Orchestrator): unknown => orchestrator.health()['protection_level'];

describe("an operator's command that sets the strictness of the threat response service", () => {
  const notes = new NoteWriter(id, operator, Date.now);
  const choose = (chosen: ProtectionLevel): SignedNote => notes.write('override', { kind: 'level', level: chosen });

  it('stays in effect if an older command is replayed after the service restarts', async () => {
    const saved = (): SavedState => new SavedState(folder, () => undefined);
    const [earlier, later] = [choose('minimal'), choose('maximum')];
    const { orchestrator } = begun(saved());
    await orchestrator.override(earlier);
    await orchestrator.override(later);
    await expect(orchestrator.override(earlier)).rejects.toThrow('is a replay');
    const restarted = begun(saved()).orchestrator;
    expect(level(restarted)).toBe('maximum');
    // Replay the earlier signed override, as the broker or any subscriber could. The protection level must not change.
    await restarted.override(earlier).catch(() => undefined);
    expect(level(restarted)).toBe('maximum');
  });

  it('is rejected if the members report an older membership epoch than the service has already seen', async () => {
    const saved = new SavedState(join(folder, 'behind'), () => undefined);
    saved.writeProgress({ swarm_id: id, epoch: 1, revision: 0 });
    await expect(begun(saved).orchestrator.override(choose('minimal'))).rejects.toMatchObject({ status: 403 });
  });

  it("is accepted even if the service's saved state contains a later membership epoch of a different cluster", async () => {
    const saved = new SavedState(join(folder, 'inherited'), () => undefined);
    saved.writeProgress({ swarm_id: 'b'.repeat(64), epoch: 1, revision: 7 });
    await expect(begun(saved).orchestrator.override(choose('minimal'))).resolves.toMatchObject({ done: true });
  });

  it('takes effect on a full disk, with a warning that it could not be saved', async () => {
    const write = (): never => {
      throw Object.assign(new Error('ENOSPC: no space left on device'), { code: 'ENOSPC' });
    };
    const { orchestrator, published } = begun({ ...WITHOUT_PROGRESS, read: () => undefined, write });
    const { done, detail } = await orchestrator.override(choose('maximum'));
    expect([done, detail]).toEqual([true, expect.stringMatching(/^maximum; .* not be saved: ENOSPC/)]);
    expect([level(orchestrator), published]).toEqual(['maximum', ['bft.test.threat.o.response']]);
  });

  it('is announced to the security monitors again after the service restarts', async () => {
    jest.useFakeTimers();
    const { orchestrator, said } = begun({
      ...WITHOUT_PROGRESS,
      read: () => ({ level: 'maximum', at: 0 }),
      write: () => undefined,
    });
    await orchestrator.start();
    await jest.advanceTimersByTimeAsync(60_000);
    orchestrator.stop();
    jest.useRealTimers();
    const content = expect.objectContaining({ action: 'level', done: true, detail: 'maximum' }) as unknown;
    expect(said).toContainEqual(
      expect.objectContaining({ value: expect.objectContaining({ kind: 'response', content }) as unknown }),
    );
  });
});
