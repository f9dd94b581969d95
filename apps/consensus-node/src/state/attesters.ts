import { nativeHash, signatureSuite, verifierPrimitives } from '@concordat/crypto';
import { type Bus } from '@concordat/nats';
import { type Committee, type MemberIndex, type NodeId, subjectsOf, toBase64Url } from '@concordat/protocol';
import { type Attestation, attestedBytes, attesterOf, type Question } from '@concordat/shared-state';
import { type SwarmIdentity } from '../identity/read-swarm';

/** Asks a member for its signature. Rejects when it gives none; what it gives is checked later. */
export type AskAttester = (node: NodeId, question: Question) => Promise<unknown>;

/** An answer's signatures. */
export interface Attested {
  readonly epoch: number;
  readonly attestations: readonly Attestation[];
}

/** Who signs, and whom it asks. */
export interface AttesterPorts {
  readonly identity: Pick<SwarmIdentity, 'nodeId' | 'swarmId'> & { readonly keys: Pick<SwarmIdentity['keys'], 'in'> };
  readonly committee: () => Committee;
  readonly ask: AskAttester;
}

/** How long a member waits to get as far as the one that asks it. */
export const ATTEST_WAIT_MS = 1_500;
/** When the first f that were asked have not all signed after so long, the others are asked too. */
const PATIENCE_MS = 50;

const [utf8, text] = [new TextEncoder(), new TextDecoder()];

/** Asks members over the bus. */
export const askAttester =
  (bus: Pick<Bus, 'request'>, swarm: string): AskAttester =>
  async (node, question) => {
    const payload = utf8.encode(JSON.stringify({ question }));
    const reply = await bus.request(subjectsOf(swarm).api('state.attest', node), payload, {
      timeoutMs: ATTEST_WAIT_MS + 500,
    });
    if (reply.error !== undefined) throw new Error(reply.error.message);
    return JSON.parse(text.decode(reply.bytes)) as unknown;
  };

/** Signs answers, and gathers the signatures of f + 1 members for a client: one address is enough for it, and it has to believe none (Spec §14.7). */
export class Attesters {
  /** Members whose signature came in time, the latest last: they are asked first. */
  private readonly prompt = new Set<NodeId>();
  private pen:
    { readonly committee: Committee; readonly sign: ((bytes: Uint8Array) => Uint8Array) | undefined } | undefined;

  constructor(private readonly ports: AttesterPorts) {}

  /** This member's own; undefined while it is none. */
  attest(question: Question, answer: unknown): Attestation | undefined {
    return this.sign(attestedBytes(nativeHash, this.ports.identity.swarmId, question, answer));
  }

  /** Undefined when too few sign. */
  gather(question: Question, answer: unknown): Promise<Attested | undefined> {
    const { identity, ask } = this.ports;
    const committee = this.ports.committee();
    const basis = { committee, verify: verifierPrimitives(committee.table.signatureScheme).verifySignature };
    const bytes = attestedBytes(nativeHash, identity.swarmId, question, answer);
    const signed = new Map<MemberIndex, Attestation>();
    const [own, self] = [this.sign(bytes), committee.indexOf(identity.nodeId)];
    if (own !== undefined && self !== undefined && committee.isVoter(self)) signed.set(self, own);
    const unasked = this.othersInOrder(committee);
    return new Promise((resolve) => {
      let [open, isOver] = [0, false];
      const askSome = (count: number): void => {
        for (const node of unasked.splice(0, count)) {
          open++;
          void ask(node, question).then(
            (given) => take(node, given),
            () => take(node, undefined),
          );
        }
        const isEnough = committee.hasHonest(signed.keys());
        if (!isEnough && open > 0) return;
        isOver = true;
        clearTimeout(timer);
        resolve(isEnough ? { epoch: committee.epoch, attestations: [...signed.values()] } : undefined);
      };
      const take = (node: NodeId, given: unknown): void => {
        open--;
        if (isOver) return;
        const member = attesterOf(basis, bytes, given);
        const holds = member !== undefined && member === committee.indexOf(node);
        this.prompt.delete(node);
        if (holds) {
          this.prompt.add(node);
          signed.set(member, { node_id: node, signature: (given as Attestation).signature });
        }
        askSome(holds ? 0 : Infinity);
      };
      const timer = setTimeout(() => askSome(Infinity), PATIENCE_MS);
      askSome(committee.f + 1 - signed.size);
    });
  }

  /** Those that were prompt, then the others from behind this member on: so each member is asked by another one. */
  private othersInOrder(committee: Committee): NodeId[] {
    const { nodeId } = this.ports.identity;
    const voters = committee.voters.flatMap((index) => committee.member(index)?.nodeId ?? []);
    const behind = voters.indexOf(nodeId) + 1;
    const prompt = [...this.prompt].reverse().filter((node) => voters.includes(node));
    return [...new Set([...prompt, ...voters.slice(behind), ...voters])].filter((node) => node !== nodeId);
  }

  /** Signs with this member's key of the current epoch; undefined while it has none. */
  sign(bytes: Uint8Array): Attestation | undefined {
    const { identity } = this.ports;
    const committee = this.ports.committee();
    if (this.pen?.committee !== committee) {
      const key = identity.keys.in(committee);
      this.pen = {
        committee,
        sign: key && signatureSuite(committee.table.signatureScheme).prepareSigner(key.privateKey),
      };
    }
    const signature = this.pen.sign?.(bytes);
    return signature && { node_id: identity.nodeId, signature: toBase64Url(signature) };
  }
}
