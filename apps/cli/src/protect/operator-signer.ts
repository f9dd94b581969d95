import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { nativeHash, signatureSuite, type StoredKey } from '@concordat/crypto';
import { NoteWriter, type OperatorCommand, type KeySigner, type SignedNote } from '@concordat/guards';
import { swarmId } from '@concordat/protocol';
import { OPERATOR_KEY, readGenesisFile, readMemberKey, usageError } from '@concordat/tooling';

/** Signs an operator's overrides for one swarm. */
export class OperatorSigner {
  private readonly notes: NoteWriter;

  /**
   * Reads the operator's key from `keyFile`, or from the default file next to the genesis. Throws a CliError on
   * failure.
   */
  constructor(genesisFile: string, keyFile?: string) {
    const genesis = readGenesisFile(genesisFile);
    const beside = join(dirname(genesisFile), OPERATOR_KEY);
    if (keyFile === undefined && !existsSync(beside))
      throw usageError(`no signing key: pass an operator's key with --operator-key (${beside} does not exist).`);
    this.notes = new NoteWriter(swarmId(nativeHash, genesis), signerOf(readMemberKey(keyFile ?? beside)), Date.now);
  }

  /** Signs a command as an override for the orchestrator. */
  override(command: OperatorCommand): SignedNote<'override'> {
    return this.notes.write('override', command);
  }
}

const signerOf = ({ scheme, publicKey, privateKey }: StoredKey): KeySigner => ({
  publicKey,
  sign: signatureSuite(scheme).prepareSigner(privateKey),
});
