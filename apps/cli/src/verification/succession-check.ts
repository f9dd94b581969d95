import type { SuccessionProof } from '@concordat/client';
import { SUCCESSION_FORMAT, type EpochChainJson, JOINT_SUCCESSION_FORMAT } from '@concordat/client/internal';
import { verifySuccessionText, type DecisionRefusal, type EpochPin, verifyEpochChain } from '@concordat/client/verify';
import { type Genesis } from '@concordat/protocol';
import {
  CliError,
  EXIT,
  epochsIn,
  fetchChain,
  hasFormat,
  primitivesOf,
  readChain,
  renderFields,
  type ExitCode,
} from '@concordat/tooling';
import { pinOf, type PinOptions } from '../arguments/epoch-pin';
import { apiOf } from '../member-api';
import { type ServerOptions, type Session } from '../session';
import { describeRefusal } from './verification';

/** The options that supply epochs of the old swarm, independently of a succession. */
export interface KnownEpochOptions extends ServerOptions, PinOptions {
  readonly epochs?: string;
  readonly maxEpochAge: number;
}

/** Returns true if the text is JSON whose `format` field marks it as a succession. */
export const isSuccession = (text: string): boolean =>
  [SUCCESSION_FORMAT, JOINT_SUCCESSION_FORMAT].some((format) => hasFormat(text, format));

/** Returns the verified epoch chains of `--epochs` and `--server`. Rejects with a CliError. */
export async function knownChains(
  genesis: Genesis,
  options: KnownEpochOptions,
  session: Session,
): Promise<EpochChainJson[]> {
  const { server, epochs, maxEpochAge } = options;
  const fetched = server === undefined ? [] : [await fetchChain(apiOf(options, session), genesis, maxEpochAge)];
  if (epochs === undefined) return fetched;
  const chain = readChain(epochs);
  const verdict = verifyEpochChain(genesis, primitivesOf(genesis), { chain, maxEpochAge });
  if (!verdict.holds) throw new CliError(EXIT.no, 'EPOCHS_REFUSED', `${epochs} is invalid: ${verdict.reason}.`);
  return [...fetched, chain as EpochChainJson];
}

/** Returns the epochs that a succession must include: the last one of each chain, and the user's pin. */
export function pinsOf(chains: readonly EpochChainJson[], genesis: Genesis, pin: EpochPin | undefined): EpochPin[] {
  const last = chains.map((chain) => epochsIn(chain, genesis).newest);
  return [...last.map(({ epoch, hash }) => ({ epoch, tableHash: hash })), ...(pin === undefined ? [] : [pin])];
}

/** Verifies the text of a succession, which must include each of the pinned epochs. */
export function successionVerdict(
  text: string,
  genesis: Genesis,
  pins: readonly EpochPin[],
  maxEpochAge: number,
): SuccessionProof | DecisionRefusal {
  const verify = (pin?: EpochPin): SuccessionProof | DecisionRefusal =>
    verifySuccessionText(text, genesis, primitivesOf(genesis), { maxEpochAge, pin });
  return pins.map(verify).find(({ holds }) => !holds) ?? verify();
}

/** Verifies a succession against the genesis of the previous swarm and its known epochs, and prints the result. */
export async function verifySuccessionFile(
  text: string,
  genesis: Genesis,
  options: KnownEpochOptions,
  session: Session,
): Promise<ExitCode> {
  const pins = pinsOf(await knownChains(genesis, options, session), genesis, pinOf(options, session));
  const verdict = successionVerdict(text, genesis, pins, options.maxEpochAge);
  if (!verdict.holds) {
    session.output.result(verdict, () => describeRefusal('The succession', verdict));
    return EXIT.no;
  }
  if (pins.length === 0) {
    const message = `the succession counts only if epoch ${verdict.epoch} was the old swarm's last: check that with --pin-epoch, --epochs or --server.`;
    session.output.event({ event: 'epoch_unchecked', message }, `warning: ${message}`);
  }
  session.output.result({ ...verdict, successor: verdict.successor.swarm }, () => describeSuccession(verdict));
  return EXIT.done;
}

/** Describes what the operators of a succession sign. */
export function describeSuccession(content: Omit<SuccessionProof, 'holds'>): string {
  const { swarm, predecessor } = content.successor;
  const start =
    predecessor &&
    `the snapshot of sequence ${predecessor.sequence}; the old swarm had stopped by ${new Date(predecessor.stoppedAt).toISOString()}`;
  return renderFields([
    ['swarm', `${content.swarm} (${content.swarm_id})`],
    [
      'last certified',
      content.sequence === 0 ? 'the genesis' : `sequence ${content.sequence}, state ${content.state_digest}`,
    ],
    ['last epoch', `${content.epoch}:${content.table_hash}`],
    ['successor', `${swarm} (${content.successor_id})`],
    ['starts from', start ?? 'an empty state: every finished ticket can repeat, and fences start again'],
    ['signed by', `${content.signed_by.join(', ')} (${content.threshold} required)`],
  ]);
}
