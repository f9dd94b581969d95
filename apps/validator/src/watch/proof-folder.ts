import { mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { replaceFile } from '@concordat/files';
import { type Digest } from '@concordat/protocol';
import { type KeptProof, type ProofStore } from './proofs';

const SUFFIX = '.proof';
const FILE = /^[0-9a-f]{64}\.proof$/;

/**
 * Stores each proof in a file named after its id. Safety does not depend on these files: a proof is verified again when
 * it is loaded, and a lost proof can be found again by any process that saw the misbehaviour. So files are not synced,
 * and errors are only reported.
 */
export class ProofFolder implements ProofStore {
  /** Creates the directory. Throws the file system's error on failure. */
  constructor(
    private readonly folder: string,
    private readonly onFailed: (error: unknown) => void,
  ) {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
  }

  /** Returns the bytes of every stored proof that can be read. */
  read(): Uint8Array[] {
    const proofs: Uint8Array[] = [];
    for (const name of readdirSync(this.folder).filter((file) => FILE.test(file)))
      this.attempt(() => proofs.push(new Uint8Array(readFileSync(join(this.folder, name)))));
    return proofs;
  }

  save({ id, bytes }: KeptProof): void {
    // One name for all proofs, so that failed or interrupted writes leave at most one file behind.
    const temporary = join(this.folder, 'proof.tmp');
    this.attempt(() => replaceFile(this.fileOf(id), bytes, { temporary, isCache: true }));
  }

  drop(id: Digest): void {
    this.attempt(() => rmSync(this.fileOf(id), { force: true }));
  }

  private fileOf(id: Digest): string {
    return join(this.folder, `${id}${SUFFIX}`);
  }

  private attempt(write: () => void): void {
    try {
      write();
    } catch (error) {
      this.onFailed(error);
    }
  }
}
