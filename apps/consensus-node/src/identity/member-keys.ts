import { existsSync } from 'node:fs';
import { KeyFileError, readKeyFile, type StoredKey } from '@concordat/crypto';
import { type Committee, equalBytes, type NodeId, unlessThrown } from '@concordat/protocol';
import { type VotingState } from './voting-state';

type KeyBinding = Pick<VotingState, 'adopt' | 'checkAdoptable'>;

/**
 * A member's current signing key, and the key that replaces it in a key rotation. The file of the next key may be
 * created while the member runs.
 */
export class MemberKeys {
  private next: StoredKey | undefined;
  private binding: KeyBinding | undefined;

  constructor(
    readonly nodeId: NodeId,
    readonly key: StoredKey,
    readonly keyFile: string,
    private readonly nextKeyFile?: string,
  ) {}

  /**
   * Registers `binding`, which binds the next signing key to the data directory before that key signs anything. Then
   * reads the next key, if its file exists. Throws the errors of `adopt`, or a KeyFileError if the file does not
   * contain a valid key for this swarm.
   */
  useWith(binding: KeyBinding): void {
    this.binding = binding;
    this.look();
  }

  /**
   * Returns the key that the member table lists for this member, or undefined if this member does not have that key.
   */
  in(committee: Committee): StoredKey | undefined {
    const index = committee.indexOf(this.nodeId);
    const named = index === undefined ? undefined : committee.member(index)?.publicKey;
    const isNamed = (key: StoredKey | undefined): key is StoredKey =>
      key !== undefined && named !== undefined && equalBytes(key.publicKey, named);
    return [this.key, this.next].find(isNamed);
  }

  /**
   * Returns the keys with which this member could vote. It does not bind a next key that has appeared, so an operator can
   * still replace a wrong file.
   */
  publicKeys(): readonly Uint8Array[] {
    const usable = (): StoredKey | undefined => {
      const found = this.readNext();
      if (found !== undefined) this.binding?.checkAdoptable(found.file);
      return found?.next;
    };
    return [this.key, this.next ?? unlessThrown(usable)].flatMap((key) => (key === undefined ? [] : [key.publicKey]));
  }

  /**
   * Reads the next signing key if its file has appeared, and passes any error to `onFailed` instead of throwing. A
   * running node with an unusable next key cannot vote with that key, but must keep following the log.
   */
  lookWhileRunning(onFailed: (error: unknown) => void): void {
    try {
      this.look();
    } catch (error) {
      onFailed(error);
    }
  }

  /**
   * Reads the next signing key if its file has appeared. Throws a KeyFileError if the key is invalid, or the error of
   * `adopt` if the key cannot be bound to the data directory.
   */
  look(): void {
    const found = this.readNext();
    if (found === undefined) return;
    this.binding?.adopt({ publicKey: found.next.publicKey, file: found.file });
    this.next = found.next;
  }

  private readNext(): { readonly next: StoredKey; readonly file: string } | undefined {
    const { binding, key, nextKeyFile: file } = this;
    if (this.next !== undefined || file === undefined || binding === undefined || !existsSync(file)) return undefined;
    const next = readKeyFile(file);
    if (next.scheme !== key.scheme)
      throw new KeyFileError(
        'wrong_format',
        file,
        `is a key for the signature scheme ${next.scheme}, but the member's current key is for ${key.scheme}`,
      );
    // There is nothing to adopt if the rotation is complete and the file of the next key just contains the current key.
    return equalBytes(next.publicKey, key.publicKey) ? undefined : { next, file };
  }
}
