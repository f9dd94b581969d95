import { askMembers } from '@concordat/client';
import { nativeHash, signatureSuite, verifierPrimitives } from '@concordat/crypto';
import { type Bus } from '@concordat/nats';
import { type Committee, type MemberIndex, type NodeId, toBase64Url } from '@concordat/protocol';
import {
  type Attestation,
  type AttestedBounds,
  type BoundsQuestion,
  type LogBounds,
  attestedBytes,
  attesterOf,
  type Question,
} from '@concordat/shared-state';
import { type SwarmIdentity } from '../identity/read-swarm';
import { type AskForGroup, ATTEST_WAIT_MS, AttestationGroups } from './attestation-groups';

/** Requests a member's attestation. Rejects if the member returns none. The response is verified later. */
export type AskAttester = (node: NodeId, question: Question) => Promise<unknown>;

/** The attestations of a result, and the epoch of their signers. */
export interface Attested {
  readonly epoch: number;
  readonly attestations: readonly Attestation[];
}

/**
 * The responses to requests that were sent before the result was known, by member. They are not verified yet. A failed
 * request resolves with undefined.
 */
export type EarlyResponses = ReadonlyMap<NodeId, Promise<unknown>>;

/** The dependencies of Attesters. */
export interface AttesterPorts {
  readonly identity: Pick<SwarmIdentity, 'nodeId' | 'swarmId'> & { readonly keys: Pick<SwarmIdentity['keys'], 'in'> };
  readonly committee: () => Committee;
  readonly ask: AskAttester;
  readonly askForGroup: AskForGroup;
  readonly isBusy: () => boolean;
}

/**
 * A member first asks only f other members for their signatures. If they have not all signed within this time, it asks
 * the remaining members too. The time counts from the member's own result, so it does not include the decision.
 * A busy member waits longer, because its peers are probably busy too, and further requests would add to their load.
 */
const ASK_ALL_AFTER_MS = { idle: 50, busy: 250 };
/** A member that signs later than this is asked last, so that it cannot use the longer wait to delay every call. */
const PROMPT_MS = ASK_ALL_AFTER_MS.idle;
/**
 * The limit on unanswered early requests to one member. That member checks each of them after every batch, and they
 * count against its limit on waiting callers.
 */
export const EARLY_REQUESTS_MAX = 128;

/** Returns the functions that request attestations over the bus. */
export function askAttesters(bus: Pick<Bus, 'request'>, swarm: string): Pick<AttesterPorts, 'ask' | 'askForGroup'> {
  const ask = askMembers(bus, swarm);
  const timeoutMs = ATTEST_WAIT_MS + 500;
  return {
    ask: (node, question) => ask('state.attest', { question }, { node, timeoutMs }),
    askForGroup: (node, envelopes) => ask('state.attest', { envelopes }, { node, timeoutMs }),
  };
}

/**
 * Signs results, and collects the signatures of f + 1 members for a client. The client then needs to contact only one
 * member, and need not trust it (Spec §14.7).
 */
export class Attesters {
  /** The members whose signatures arrived in time, most recent last. They are asked first. */
  private readonly prompt = new Set<NodeId>();
  /** The members whose signatures were late or invalid, most recent last. They are asked last. */
  private readonly late = new Set<NodeId>();
  /** The number of unanswered early requests, by member. */
  private readonly unanswered = new Map<NodeId, number>();
  private signer:
    { readonly committee: Committee; readonly sign: ((bytes: Uint8Array) => Uint8Array) | undefined } | undefined;
  private readonly groups: AttestationGroups;
  /** Caches `othersInOrder`, which every request needs. */
  private order: { readonly committee: Committee; readonly others: readonly NodeId[] } | undefined;

  constructor(private readonly ports: AttesterPorts) {
    this.groups = new AttestationGroups(ports.askForGroup, () => ports.isBusy());
  }

  /** Returns this member's attestation of a result, or undefined if this node is not currently a member. */
  attest(question: Question, answer: unknown): Attestation | undefined {
    return this.sign(attestedBytes(nativeHash, this.ports.identity.swarmId, question, answer));
  }

  /**
   * Requests attestations for an envelope that is not executed yet. Each member responds when it has executed the
   * envelope, which saves one message delay. Pass the responses to `gather`.
   */
  askEarly(question: Question): EarlyResponses {
    const committee = this.ports.committee();
    const self = committee.indexOf(this.ports.identity.nodeId);
    const needed = self !== undefined && committee.isVoter(self) ? committee.f : committee.f + 1;
    const responses = new Map<NodeId, Promise<unknown>>();
    for (const node of this.othersInOrder(committee).slice(0, needed)) {
      if ((this.unanswered.get(node) ?? 0) >= EARLY_REQUESTS_MAX) continue;
      this.countUnanswered(node, 1);
      responses.set(
        node,
        this.responseOf(node, question, true).finally(() => this.countUnanswered(node, -1)),
      );
    }
    return responses;
  }

  /** Collects the attestations of f + 1 members. Resolves with undefined if too few members sign. */
  gather(question: Question, answer: unknown, early?: EarlyResponses): Promise<Attested | undefined> {
    const { identity } = this.ports;
    const committee = this.ports.committee();
    const basis = { committee, verify: verifierPrimitives(committee.table.signatureScheme).verifySignature };
    const bytes = attestedBytes(nativeHash, identity.swarmId, question, answer);
    const signed = new Map<MemberIndex, Attestation>();
    const [own, self] = [this.sign(bytes), committee.indexOf(identity.nodeId)];
    if (own !== undefined && self !== undefined && committee.isVoter(self)) signed.set(self, own);
    const others = this.othersInOrder(committee);
    const unasked = others.filter((node) => early?.has(node) !== true);
    /** The members whose response is missing, each with the time since which it could have responded. */
    const open = new Map<NodeId, number>();
    return new Promise((resolve) => {
      let isOver = false;
      const askSome = (count: number): void => {
        for (const node of unasked.splice(0, count)) {
          open.set(node, performance.now());
          void this.responseOf(node, question, false).then((response) => take(node, response));
        }
        const isEnough = committee.hasHonest(signed.keys());
        if (!isEnough && open.size > 0) return;
        isOver = true;
        clearTimeout(timer);
        resolve(isEnough ? { epoch: committee.epoch, attestations: [...signed.values()] } : undefined);
      };
      const take = (node: NodeId, response: unknown, isEarly = false): void => {
        const waitedMs = performance.now() - (open.get(node) ?? 0);
        open.delete(node);
        if (isOver) return;
        const member = attesterOf(basis, bytes, response);
        const isValid = member !== undefined && member === committee.indexOf(node);
        this.rank(node, isValid && waitedMs < PROMPT_MS);
        if (isValid) signed.set(member, { node_id: node, signature: (response as Attestation).signature });
        // An honest member fails an early request if the decision takes longer than ATTEST_WAIT_MS, or signs it with
        // the key of an epoch that has ended since. The member is therefore asked once more.
        if (!isValid && isEarly) unasked.push(node);
        askSome(isValid ? 0 : Infinity);
      };
      const askAll = (): void => {
        for (const node of open.keys()) this.rank(node, false);
        askSome(Infinity);
      };
      const timer = setTimeout(askAll, ASK_ALL_AFTER_MS[this.ports.isBusy() ? 'busy' : 'idle']);
      for (const [node, responding] of early ?? []) {
        if (!others.includes(node)) continue;
        open.set(node, performance.now());
        if ('envelope' in question) this.groups.onExecuted(node, question.envelope);
        void responding.then((response) => take(node, response, true));
      }
      askSome(Math.max(0, committee.f + 1 - signed.size - open.size));
    });
  }

  /**
   * Collects the signed bounds of 2f + 1 voting members, which need not be equal. `own` resolves with this member's.
   * Resolves with undefined if too few members sign.
   */
  gatherBounds(
    question: BoundsQuestion,
    own: Promise<LogBounds>,
  ): Promise<{ readonly epoch: number; readonly bounds: readonly AttestedBounds[] } | undefined> {
    const committee = this.ports.committee();
    const basis = { committee, verify: verifierPrimitives(committee.table.signatureScheme).verifySignature };
    const responses = [
      own.then((bounds) => ({ ...bounds, ...this.attest(question, bounds) })),
      ...this.othersInOrder(committee).map((node) => this.ports.ask(node, question)),
    ];
    const signed = new Map<MemberIndex, AttestedBounds>();
    return new Promise((resolve) => {
      const take = (response: unknown): void => {
        if (signed.size > 2 * committee.f) return;
        const { executed, oldest, node_id, signature } = response as AttestedBounds;
        const bytes = attestedBytes(nativeHash, this.ports.identity.swarmId, question, { executed, oldest });
        const signer = attesterOf(basis, bytes, response);
        if (signer === undefined || !committee.isVoter(signer) || ![executed, oldest].every(Number.isSafeInteger))
          return;
        signed.set(signer, { node_id, signature, executed, oldest });
        if (signed.size > 2 * committee.f) resolve({ epoch: committee.epoch, bounds: [...signed.values()] });
      };
      // `take` throws for a malformed response, which then counts like a missing one.
      void Promise.allSettled(responses.map((response) => response.then(take))).then(() => resolve(undefined));
    });
  }

  private responseOf(node: NodeId, question: Question, isEarly: boolean): Promise<unknown> {
    if ('envelope' in question) return this.groups.request(node, question.envelope, isEarly);
    return this.ports.ask(node, question).catch(() => undefined);
  }

  private rank(node: NodeId, isPrompt: boolean): void {
    if (isPrompt && this.prompt.has(node) && this.order?.others[0] === node) return;
    this.order = undefined;
    this.prompt.delete(node);
    this.late.delete(node);
    (isPrompt ? this.prompt : this.late).add(node);
  }

  private countUnanswered(node: NodeId, more: number): void {
    const count = (this.unanswered.get(node) ?? 0) + more;
    if (count === 0) this.unanswered.delete(node);
    else this.unanswered.set(node, count);
  }

  /**
   * Returns the order in which to ask the other members for signatures. Members that recently responded in time come
   * first. Those that were not asked yet follow in member table order, starting after this member, so that different
   * members ask different peers.
   */
  private othersInOrder(committee: Committee): readonly NodeId[] {
    if (this.order?.committee === committee) return this.order.others;
    const { nodeId } = this.ports.identity;
    const voters = committee.voters.flatMap((index) => committee.member(index)?.nodeId ?? []);
    const behind = voters.indexOf(nodeId) + 1;
    const prompt = [...this.prompt].reverse().filter((node) => voters.includes(node));
    const untried = [...voters.slice(behind), ...voters].filter((node) => !this.late.has(node));
    const late = [...this.late].filter((node) => voters.includes(node));
    const others = [...new Set([...prompt, ...untried, ...late])].filter((node) => node !== nodeId);
    this.order = { committee, others };
    return others;
  }

  /** Signs with this member's key of the current epoch. Returns undefined if it has no such key. */
  sign(bytes: Uint8Array): Attestation | undefined {
    const { identity } = this.ports;
    const committee = this.ports.committee();
    if (this.signer?.committee !== committee) {
      const key = identity.keys.in(committee);
      this.signer = {
        committee,
        sign: key && signatureSuite(committee.table.signatureScheme).prepareSigner(key.privateKey),
      };
    }
    const signature = this.signer.sign?.(bytes);
    return signature && { node_id: identity.nodeId, signature: toBase64Url(signature) };
  }
}
