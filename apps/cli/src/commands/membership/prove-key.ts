import { tableChangeRefusal } from '@concordat/protocol';
import {
  cellText,
  EXIT,
  proveMemberKey,
  readGenesisFile,
  readJson,
  usageError,
  type ProvenKey,
} from '@concordat/tooling';
import { type Command } from 'commander';
import { NODE_ID_OPTION } from '../../arguments/member-options';
import { swarmOf } from '../../changes/change-file';
import { genesisOption } from '../../discovery/parts';
import { createJsonOutput } from '../../output/output-file';
import { type Session } from '../../session';
import { readKeyFor } from '../../state/client-key';

const FORMAT = 'concordat.member-key-proof.v1';
const PROOF_BYTES_MAX = 64 * 1024;

type ProveOptions = Readonly<Record<'key' | 'nodeId' | 'genesis' | 'out', string>>;

/** Reads the file of `member prove-key`. Throws a CliError unless the file is for this swarm and this node. */
export function readKeyProof(path: string, { genesis, nodeId }: Pick<ProveOptions, 'genesis' | 'nodeId'>): ProvenKey {
  const {
    format,
    swarm_id: id,
    ...proof
  } = Object(readJson(path, 'proof', PROOF_BYTES_MAX)) as Readonly<Record<string, unknown>>;
  if (format !== FORMAT) throw usageError(`${path} is not a file that \`concordat member prove-key\` wrote.`);
  if (id !== swarmOf(genesis).swarmId)
    throw usageError(`${path} is for another swarm: create it again with this swarm's genesis.`);
  if (proof['node_id'] !== nodeId) throw usageError(`${path} is for ${cellText(proof['node_id'])}, not for ${nodeId}.`);
  // The file comes from another party. A rotation has only the fields of the key, so the file cannot also set f.
  const wrong = 'kind' in proof ? ': kind is not known' : tableChangeRefusal({ ...proof, kind: 'rotate' })?.refused;
  if (wrong !== undefined) throw usageError(`${path} is damaged: proof${wrong}.`);
  return proof as ProvenKey;
}

/** Registers `concordat member prove-key`, which lets operators admit a member's key that they do not hold. */
export function registerProveKey(program: Command, session: Session): void {
  program
    .command('prove-key')
    .description(
      'Write a public file that proves possession of a new member key. Operators pass it to `member join` or `member rotate` with --proof. Needs no connection to the swarm.',
    )
    .requiredOption('--key <file>', 'the new private key file')
    .requiredOption(...NODE_ID_OPTION)
    .requiredOption('--out <file>', 'file to write the proof to')
    .addOption(genesisOption())
    .action(
      session.action(({ key, nodeId, genesis: genesisFile, out }: ProveOptions) => {
        const genesis = readGenesisFile(genesisFile);
        const proof = proveMemberKey(genesis, nodeId, readKeyFor(key, genesis.table.signatureScheme));
        createJsonOutput(
          out,
          { format: FORMAT, swarm_id: swarmOf(genesisFile).swarmId, ...proof },
          { output: session.output, isPublic: true },
        );
        session.output.result(
          { file: out, ...proof },
          () => `Wrote ${out}. It contains no secret: send it to the operators.`,
        );
        return EXIT.done;
      }),
    );
}
