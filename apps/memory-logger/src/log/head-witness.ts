import { type Ask } from '@concordat/client';
import {
  type ChainError,
  validateAgainstHeads,
  type LogChain,
  type LogHead,
  signHead,
  agreedHeadsOf,
} from '@concordat/audit-log';
import { type GuardIdentity } from '@concordat/service';
import { z } from 'zod';
import { type Restores } from './restores';

/** The dependencies of a HeadWitness. */
export interface HeadWitnessOptions {
  readonly identity: Pick<GuardIdentity, 'nodeId' | 'swarmId' | 'signer' | 'appointment'>;
  readonly restores: Pick<Restores, 'count' | 'logName'>;
  readonly log: { readonly chain: LogChain; readonly durableSize: number };
  readonly ask: Ask;
  /** Returns the members to query, and the number f of them that may be Byzantine. */
  readonly members: () => { readonly nodeIds: readonly string[]; readonly f: number };
}

const headSchema = z.object({
  log: z.string(),
  size: z.number().int().min(1),
  root: z.string().regex(/^[0-9a-f]{64}$/),
  sequence: z.number().int().min(1),
});
/** A log head with the sequence at which the members ordered it. */
export type WitnessedHead = z.output<typeof headSchema>;
const answerSchema = z.looseObject({ log_heads: z.array(headSchema).max(256) });

/** Returns the last head of a logger's first log, and of each restored log. Rejects unless f + 1 members agree. */
export async function fetchWitnessedHeads(
  ask: Ask,
  logger: string,
  { nodeIds, f }: ReturnType<HeadWitnessOptions['members']>,
): Promise<WitnessedHead[]> {
  const answers = await Promise.allSettled(nodeIds.map((node) => ask('cluster.log-heads', {}, { node })));
  const heads = answers.flatMap((answer) => {
    const read = answer.status === 'fulfilled' ? answerSchema.safeParse(answer.value) : undefined;
    return read?.success === true ? [read.data.log_heads] : [];
  });
  const agreed = agreedHeadsOf(logger, heads, f + 1);
  if (agreed === undefined)
    throw new Error(`${heads.length} members returned this log's witnessed head, but no ${f + 1} of them agree`);
  return agreed;
}

/**
 * Submits the head (size and Merkle root) of the audit log to the members, who record it in their replicated log. Also
 * checks the audit log against the head that the members recorded earlier (Spec §12.6).
 */
export class HeadWitness {
  /** The last head of the logger's first log, and of each restored log. */
  private heads: readonly WitnessedHead[] = [];

  constructor(private readonly options: HeadWitnessOptions) {}

  /**
   * The latest head (size and Merkle root) of this audit log that the members have recorded, or undefined if there is
   * none.
   */
  get last(): WitnessedHead | undefined {
    return this.heads[this.options.restores.count];
  }

  /** The witnessed heads that this log cannot reach because it is an older copy. Empty for any other mismatch. */
  get lost(): readonly WitnessedHead[] {
    const { restores, log } = this.options;
    const heads = this.heads.slice(restores.count);
    return heads.length > 1 || heads.some(({ size }) => size > log.chain.size) ? heads : [];
  }

  /**
   * Fetches the latest head of this audit log that the members have recorded. If the local log does not match that
   * head, resolves with a description of the mismatch. Rejects unless f + 1 members return the same head.
   */
  async checkWitnessedHead(): Promise<ChainError | undefined> {
    const { ask, identity, log, members, restores } = this.options;
    const agreed = await fetchWitnessedHeads(ask, identity.nodeId, members());
    if (agreed.length >= this.heads.length) this.heads = agreed;
    const successor = this.heads[restores.count + 1];
    if (successor !== undefined) {
      const { size } = log.chain;
      const found = size === 0 ? 'the directory has no entries' : 'the directory has an older copy';
      return { index: size, reason: `${found}, and the log has since continued as ${successor.log}` };
    }
    return this.last && validateAgainstHeads(log.chain, [this.last]);
  }

  /**
   * Submits the current head to the members. Resolves with false if the log has not grown. Rejects with the member's
   * error if the head is refused.
   */
  async propose(): Promise<boolean> {
    const { ask, identity, log, restores } = this.options;
    const { swarmId, signer, appointment } = identity;
    const { durableSize: size } = log;
    const from = this.last?.size ?? 0;
    if (size <= from) return false;
    const { tree } = log.chain;
    const head: LogHead = { log: restores.logName, size, root: tree.root(size).toHex() };
    const proof = from === 0 ? [] : tree.consistency(from, size).map((bytes) => bytes.toHex());
    try {
      await ask('cluster.witness', {
        head: signHead(swarmId, head, signer),
        ...(appointment && { appointment }),
        proof,
      });
    } finally {
      // Ask all members for the recorded head, whether the submission succeeded or failed. A success reported by one
      // member cannot be trusted. A rejection may mean that the members have already recorded a later head.
      await this.checkWitnessedHead();
    }
    return true;
  }
}
