import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Digest } from '@concordat/protocol';
import { ProofFolder } from './proof-folder';
import { type KeptProof } from './proofs';

describe('the directory that stores proofs of Byzantine behaviour', () => {
  const root = mkdtempSync(join(tmpdir(), 'concordat-proofs-'));
  afterAll(() => rmSync(root, { recursive: true }));
  const proof = (digit: string): KeptProof =>
    ({ id: digit.repeat(64) as Digest, bytes: Uint8Array.of(Number(digit)) }) as KeptProof;

  it('keeps proofs across restarts, ignores other files, and reports a failed write', () => {
    const failures: unknown[] = [];
    const folder = new ProofFolder(join(root, 'proofs'), (error) => failures.push(error));
    for (const digit of ['1', '2', '3']) folder.save(proof(digit));
    folder.drop(proof('2').id);
    writeFileSync(join(root, 'proofs', 'notes.txt'), 'x');
    const again = new ProofFolder(join(root, 'proofs'), (error) => failures.push(error));
    expect(again.read()).toEqual([Uint8Array.of(1), Uint8Array.of(3)]);
    expect(failures).toEqual([]);
    rmSync(join(root, 'proofs'), { recursive: true });
    again.save(proof('4'));
    expect(failures).toHaveLength(1);
  });

  it('does not keep the temporary file of a failed write', () => {
    const path = join(root, 'failing');
    const failures: unknown[] = [];
    const folder = new ProofFolder(path, (error) => failures.push(error));
    folder.save(proof('1'));
    const blocked = join(path, readdirSync(path)[0]!);
    rmSync(blocked);
    mkdirSync(blocked);
    for (const digit of ['1', '2']) folder.save(proof(digit));
    expect([failures.length, readdirSync(path).length]).toEqual([1, 2]);
  });
});
