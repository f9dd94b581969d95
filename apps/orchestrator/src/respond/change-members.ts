import { type AnswerOf } from '@concordat/api';
import { type Ask, changeRequest, RefusedRequest } from '@concordat/client';
import { type KeyVerifier, type MemberCommand } from '@concordat/guards';
import {
  canonicalJson,
  isRefusal,
  operationBytes,
  parseOperation,
  type Approval,
  type Committee,
  type Digest,
  equalBytes,
  errorMessage,
  fromBase64Url,
  type MemberIndex,
  type Operation,
  unlessThrown,
} from '@concordat/protocol';
import { type Members } from './members';

/** The result of a membership change. */
export type ChangeOutcome = AnswerOf<'override_protection'>;

/** The dependencies of MemberChanges. */
export interface ChangePorts {
  readonly ask: Ask;
  readonly members: Pick<Members, 'command'>;
  readonly committee: () => Committee;
  readonly pause: (ms: number) => Promise<unknown>;
  readonly swarmId: Digest;
  readonly verify: KeyVerifier;
}

type Consent = Extract<MemberCommand, { kind: 'approve-isolation' | 'approve-release' }>;

/**
 * The maximum number of rounds of collecting approvals. A new round is needed if members that execute at different
 * speeds choose different nonces, or if another change uses the nonce first.
 */
const ATTEMPTS = 20;
const PAUSE_MS = 100;
const NONCE_USED = 'NONCE_USED';
/** How long a member may wait for a submitted change to be decided before it responds. */
const DECIDE_TIMEOUT_MS = 5_000;

/**
 * Changes the member table by collecting approvals from the members. The orchestrator itself has no vote (Spec §7.3).
 */
export class MemberChanges {
  /**
   * The last queued change. Changes run one at a time, because two concurrent changes could be approved for the same
   * nonce.
   */
  private last: Promise<unknown> = Promise.resolve();

  constructor(private readonly ports: ChangePorts) {}

  /** Asks the members for approvals, and submits the operation that a quorum approves. Never rejects. */
  byConsent(consent: Consent): Promise<ChangeOutcome> {
    const result = this.last.then(() => this.gather(consent));
    this.last = result;
    return result;
  }

  /**
   * Submits an operation with its approvals to f + 1 members, because a Byzantine member may drop the operation or
   * falsely report it as decided. Never rejects.
   *
   * Once one submission is decided, the duplicates fail with NONCE_USED. If all submissions fail, `detail` therefore
   * prefers any other error to NONCE_USED. `code` is NONCE_USED if any member returned that error, so that the caller
   * can retry with a new nonce.
   */
  async submit(
    operation: Operation,
    approvals: readonly Approval[],
  ): Promise<ChangeOutcome & { readonly code: string }> {
    const { table, f } = this.ports.committee();
    const others = table.members.filter(({ nodeId, isolated }) => !isolated && nodeId !== operation.node_id);
    const request = changeRequest(operation, approvals);
    try {
      const tries = others.slice(0, f + 1).map(({ nodeId }) => this.submitTo(nodeId, request));
      return { done: true, code: '', detail: await Promise.any(tries) };
    } catch (thrown) {
      const errors: readonly unknown[] = thrown instanceof AggregateError ? thrown.errors : [thrown];
      const refusals = errors.filter((error) => error instanceof RefusedRequest);
      const refusal = refusals.find(({ code }) => code !== NONCE_USED) ?? refusals[0];
      const code = refusals.some((each) => each.code === NONCE_USED) ? NONCE_USED : (refusal?.code ?? '');
      if (refusal !== undefined) return { done: false, code, detail: refusal.reason };
      const [error] = errors;
      return { done: false, code, detail: errorMessage(error) };
    }
  }

  /**
   * Submits the change to one member and returns a description of the result. Rejects unless the member reports the
   * change as decided.
   */
  private async submitTo(node: string, { verb, body, headers }: ReturnType<typeof changeRequest>): Promise<string> {
    const question = { ...body, timeout_ms: DECIDE_TIMEOUT_MS };
    const answer = await this.ports.ask(verb, question, { node, headers, timeoutMs: DECIDE_TIMEOUT_MS + 1_000 });
    const { status, effective_epoch: epoch } = answer as {
      readonly status?: string;
      readonly effective_epoch?: number;
    };
    if (status !== 'accepted' && status !== 'effective') throw new Error('the change was not decided in time');
    return `decided; effective from epoch ${String(epoch)}`;
  }

  private async gather(consent: Consent): Promise<ChangeOutcome> {
    let outcome: ChangeOutcome = { done: false, detail: 'no member was asked' };
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      if (attempt > 0) await this.ports.pause(PAUSE_MS);
      const answers = await this.ports.members.command(consent);
      const agreed = this.agreedOn(answers.map(({ body }) => body?.['approval']));
      if (agreed === undefined) {
        const refusals = answers.map(({ refused }) => refused).filter((text) => text !== undefined);
        outcome = { done: false, detail: refusals[0] ?? 'the members do not agree yet' };
        // If more than f members refuse, at least one of them is honest. The refusal is then justified, so do not
        // retry.
        if (refusals.length > this.ports.committee().f) return outcome;
        continue;
      }
      const submitted = await this.submit(agreed.operation, agreed.approvals);
      outcome = submitted;
      if (submitted.done || submitted.code !== NONCE_USED) return submitted;
    }
    return outcome;
  }

  /**
   * Verifies that an approval is signed by the given member. Without this check, an invalid approval from a Byzantine
   * member could complete the quorum, and the submitted change would be rejected.
   */
  private isSignedBy(member: MemberIndex, { operation, approval }: Consented): boolean {
    const { committee, swarmId, verify } = this.ports;
    const key = committee().member(member)?.publicKey;
    const bytes = operationBytes(swarmId, operation);
    return key !== undefined && equalBytes(key, approval.publicKey) && verify(key, bytes, approval.signature);
  }

  /** Returns the operation that a quorum has approved, with the approvals, or undefined if there is none. */
  private agreedOn(
    answers: readonly unknown[],
  ): { readonly operation: Operation; readonly approvals: readonly Approval[] } | undefined {
    const committee = this.ports.committee();
    const byText = new Map<string, { operation: Operation; approvals: Approval[]; members: MemberIndex[] }>();
    for (const [index, answer] of answers.entries()) {
      const approved = approvalIn(answer);
      if (approved === undefined || !this.isSignedBy(index as MemberIndex, approved)) continue;
      const text = canonicalJson(approved.operation);
      const group = byText.get(text) ?? { operation: approved.operation, approvals: [], members: [] };
      group.approvals.push(approved.approval);
      group.members.push(index as MemberIndex);
      byText.set(text, group);
    }
    return [...byText.values()].find(({ members }) => committee.isQuorum(members));
  }
}

/** An operation with one member's approval. */
interface Consented {
  readonly operation: Operation;
  readonly approval: Approval;
}

/** Parses the approval in a member's response. Returns undefined if it is malformed. */
function approvalIn(answer: unknown): Consented | undefined {
  if (typeof answer !== 'object' || answer === null) return undefined;
  const { operation, key, signature } = answer as Readonly<Record<string, unknown>>;
  const parsed = parseOperation(operation);
  if (isRefusal(parsed) || typeof key !== 'string' || typeof signature !== 'string') return undefined;
  return unlessThrown(() => ({
    operation: parsed,
    approval: { publicKey: fromBase64Url(key), signature: fromBase64Url(signature) },
  }));
}
