import { randomBytes } from 'node:crypto';
import { type AnswerOf, ApiError, type InputOf } from '@concordat/api';
import { digest } from '@concordat/protocol';
import { invalidFields } from '@concordat/service';
import {
  type AtRevision,
  createReadQuestion,
  isFailure,
  isUnorderedRead,
  type Outcomes,
  READ_BOUNDS,
  readerField,
  type ReadQuestion,
  type StateOperation,
  type UnorderedRead,
  withUnsignedMessage,
} from '@concordat/shared-state';
import { type GuardsPort, type OrderingPort, type PeersPort } from '../member/member-port';
import { checkCapacity } from './proposed';
import { checkNamedReader, type ReaderId } from './scoped-reads';
import { behind, checkedRequest, failed } from './state-refusals';

function checkedRead(input: object): UnorderedRead {
  const read = checkedRequest(input) as StateOperation;
  if (isUnorderedRead(read)) return read;
  throw invalidFields([{ field: 'op', message: `"${read.op}" must be ordered: send it in a signed envelope` }]);
}

const checkedQuestion = ({ nonce, reads, reader }: InputOf<'read_state'>): ReadQuestion => ({
  nonce: digest(nonce),
  reads: reads.map(checkedRead),
  ...readerField(reader),
});

/** Serves linearizable reads without ordering them (Spec §14.10). All methods throw ApiErrors. */
export class ReadsApi {
  constructor(private readonly member: OrderingPort & PeersPort & GuardsPort) {}

  /** Returns the results with the statements that prove them. */
  async read(input: InputOf<'read_state'>, caller: ReaderId): Promise<AnswerOf<'read_state'>> {
    checkNamedReader(input.reader, caller);
    this.checkServing(input.reads.length);
    const response = await this.member.reads.read(checkedQuestion(input));
    if (response !== undefined) return { ...response, results: response.results.map(withUnsignedMessage) };
    throw new ApiError(409, 'NO_READ_QUORUM', 'no quorum returned equal results: send the reads in a signed envelope');
  }

  /** Reads on behalf of a caller that trusts this member. Resolves with undefined if the read must be ordered. */
  async readUnsigned<Op extends UnorderedRead['op']>(
    op: Op,
    fields: object,
    reader: ReaderId,
  ): Promise<(AtRevision & Outcomes[Op]) | undefined> {
    this.checkServing(1);
    const response = await this.member.reads.read(
      createReadQuestion([checkedRead({ op, ...fields })], randomBytes, reader),
    );
    const result = response?.results[0];
    if (response === undefined || result === undefined) return undefined;
    if (!isFailure(result)) return { revision: response.revision, ...(result as Outcomes[Op]) };
    if (result.error === 'ENVELOPE_FULL') return undefined;
    throw failed({ revision: response.revision, ...result });
  }

  /** Returns this member's statement on another member's questions. */
  async attest({ epoch, questions }: InputOf<'attest_reads'>): Promise<AnswerOf<'attest_reads'>> {
    if (questions.reduce((sum, { reads }) => sum + reads.length, 0) > READ_BOUNDS.reads)
      throw invalidFields([
        { field: 'questions', message: `must contain at most ${READ_BOUNDS.reads} reads in total` },
      ]);
    const own = await this.member.reads.signer.answer(epoch, questions.map(checkedQuestion));
    if (own === undefined) throw behind(`this member cannot answer unordered reads in epoch ${epoch} at the moment`);
    return own.statement;
  }

  private checkServing(reads: number): void {
    checkCapacity(this.member, false);
    // Every read causes work at all members, so it counts toward an orchestrator's limit (Spec §12.4).
    if (!this.member.control.admits(reads))
      throw new ApiError(
        429,
        'RATE_LIMITED',
        'this member is temporarily limiting the request rate: retry in a second',
      );
  }
}
