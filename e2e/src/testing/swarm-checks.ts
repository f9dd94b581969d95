import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DecisionCertificate } from '@concordat/client';
import type { EpochChainJson } from '@concordat/client/internal';
import { fetchEpochChain, verifyDecision, verifyEpochChain, type VerifierPrimitives } from '@concordat/client/verify';
import { nativeHash, verifierPrimitives } from '@concordat/crypto';
import { type Epochs } from '@concordat/protocol';
import { DataFolder } from '@concordat/storage';
import { until } from '@concordat/until';
import type { Acknowledgement } from './chaos-load';
import type { MemberProcess, Swarm } from './swarm';

/** The maximum number of concurrent requests to one member. */
const ASKED_AT_ONCE = 4;
const PAGE = 100;

/** A decided proposal, as one member reports it. */
export interface Decided {
  readonly proposalId: string;
  readonly value: unknown;
  readonly sequence: number;
  readonly batchDigest: string;
}

/** Waits until all pools are empty and all members have executed the same sequence. Returns that sequence. */
export function settledSequence(swarm: Swarm, deadlineMs?: number): Promise<number> {
  return until(
    'all members execute the same sequence',
    async () => {
      const all = await Promise.all(swarm.members.map(metricsOf));
      const [first] = all;
      return all.every(({ executed, waiting }) => executed === first?.executed && waiting === 0)
        ? first?.executed
        : undefined;
    },
    deadlineMs,
  );
}

/** Waits until all members have executed a sequence. Unlike `decideEverywhere`, this adds no decision. */
export async function executedEverywhere(swarm: Swarm, sequence: number): Promise<void> {
  for (const member of swarm.members)
    await until(
      `${member.name} has executed ${String(sequence)}`,
      async () => (await metricsOf(member)).executed >= sequence,
    );
}

async function metricsOf(member: MemberProcess): Promise<{ executed: number; waiting: number }> {
  const text = await (await fetch(`${member.url}/metrics`)).text();
  const gauge = (name: string): number => {
    const found = new RegExp(`^${name} (\\d+)$`, 'm').exec(text)?.[1];
    if (found === undefined) throw new Error(`no metric ${name}`);
    return Number(found);
  };
  return { executed: gauge('consensus_executed_sequence'), waiting: gauge('consensus_pool_requests') };
}

/** Waits until a member reports all members as healthy, and returns its cluster status. */
export function wholeSwarm(member: MemberProcess, deadlineMs?: number): Promise<Record<string, unknown>> {
  return until(
    `${member.name} sees all members well`,
    async () => {
      const { body } = await member.get('/api/v1/cluster/status');
      return body['healthy_nodes'] === body['total_nodes'] ? body : undefined;
    },
    deadlineMs,
  );
}

/** Returns all decisions that a member reports, oldest first, after verifying their certificates. */
export async function decidedAt(swarm: Swarm, member: MemberProcess, scope = 'requests'): Promise<Decided[]> {
  const listed = await historyOf(member, scope);
  const found: Decided[] = [];
  const primitives = verifierPrimitives(swarm.genesis.table.signatureScheme);
  const chain = await chainOf(swarm, member, primitives);
  for (let at = 0; at < listed.length; at += ASKED_AT_ONCE) {
    const some = listed.slice(at, at + ASKED_AT_ONCE);
    const answers = await Promise.all(some.map((id) => member.get(`/api/v1/consensus/${id}`)));
    for (const [index, { body }] of answers.entries()) {
      const certificate = body['certificate'] as DecisionCertificate;
      const verdict = verifyDecision(certificate, swarm.genesis, primitives, { chain });
      if (!verdict.holds) throw new Error(`${member.name} ${String(some[index])}: ${verdict.reason}`);
      const { sequence, batch_digest: batchDigest } = certificate;
      found.push({ proposalId: verdict.proposal_id, value: body['decided_value'], sequence, batchDigest });
    }
  }
  return found;
}

/** Fetches all pages of a member's epoch chain, and verifies the chain from the genesis. */
function chainOf(swarm: Swarm, member: MemberProcess, primitives: VerifierPrimitives): Promise<EpochChainJson> {
  const ask = async (after: number): Promise<unknown> => {
    const { status, body } = await member.get(`/api/v1/cluster/epochs?after=${String(after)}`);
    if (status !== 200) throw new Error(`epochs of ${member.name}: ${JSON.stringify(body)}`);
    return body;
  };
  return fetchEpochChain(ask, swarm.genesis, primitives);
}

/** Returns the epochs that a member reports, verified from the genesis. */
export async function epochsOf(swarm: Swarm, member: MemberProcess, primitives: VerifierPrimitives): Promise<Epochs> {
  const chain = await chainOf(swarm, member, primitives);
  const verdict = verifyEpochChain(swarm.genesis, primitives, { chain });
  if (verdict.holds) return verdict.epochs;
  throw new Error(`epochs of ${member.name}: ${verdict.reason}`);
}

/** Returns the ids of all decided proposals, oldest first. */
async function historyOf(member: MemberProcess, scope: string): Promise<string[]> {
  const ids: string[] = [];
  for (let cursor = ''; ;) {
    const { status, body } = await member.get(`/api/v1/history?scope=${scope}&limit=${String(PAGE)}${cursor}`);
    if (status !== 200) throw new Error(`history of ${member.name}: ${JSON.stringify(body)}`);
    ids.push(...(body['recent_decisions'] as { proposal_id: string }[]).map(({ proposal_id: id }) => id));
    const next = body['next_cursor'] as string | null;
    if (next === null) return ids.reverse();
    cursor = `&cursor=${next}`;
  }
}

/**
 * Merges the members' histories in sequence order. Each sequence is taken from the first history that contains it,
 * because a member reports either all decisions of a sequence or none.
 */
export function joined(histories: readonly (readonly Decided[])[]): Decided[] {
  const known = new Set<number>();
  const all: Decided[] = [];
  for (const history of histories) {
    const further = history.filter(({ sequence }) => !known.has(sequence));
    for (const { sequence } of further) known.add(sequence);
    all.push(...further);
  }
  return all.sort((a, b) => a.sequence - b.sequence);
}

/** Returns true if the member's log shows that it skipped this sequence by state transfer. */
export const tookOver = (member: MemberProcess, sequence: number): boolean =>
  member
    .log()
    .split('\n')
    .filter((line) => line.includes('installed a state snapshot instead of the missed decisions'))
    .map((line) => JSON.parse(line) as { readonly from: number; readonly through: number })
    .some(({ from, through }) => from <= sequence && sequence <= through);

/**
 * Returns the acknowledgements whose proposal is missing from `decided`, or has a different value or sequence there.
 */
export function broken(acknowledged: readonly Acknowledgement[], decided: readonly Decided[]): Acknowledgement[] {
  const byId = new Map(decided.map((each) => [each.proposalId, each]));
  return acknowledged.filter(({ proposalId, sequence, value }) => {
    const found = byId.get(proposalId);
    return found?.sequence !== sequence || JSON.stringify(found.value) !== JSON.stringify(value);
  });
}

/** Returns the acknowledged values that were not decided exactly once. */
export function repeated(acknowledged: readonly Acknowledgement[], decided: readonly Decided[]): unknown[] {
  const times = new Map<string, number>();
  for (const { value } of decided) times.set(JSON.stringify(value), (times.get(JSON.stringify(value)) ?? 0) + 1);
  return acknowledged.map(({ value }) => JSON.stringify(value)).filter((text) => times.get(text) !== 1);
}

/** The decisions in a stopped member's data directory. */
export interface LogOnDisk {
  readonly last: number;
  /**
   * The batch digest of each sequence, including empty batches. Sequences that were skipped by state transfer are
   * missing.
   */
  readonly digests: ReadonlyMap<number, string>;
}

/** Reads a stopped member's decisions. */
export async function logOnDisk(swarm: Swarm, member: MemberProcess): Promise<LogOnDisk> {
  const folder = await DataFolder.open(join(swarm.folder, member.name, 'data'), { hash: nativeHash });
  try {
    const { decisions } = folder;
    const digests = new Map<number, string>();
    for (let next = 1; next <= decisions.lastSequence;) {
      const records = await decisions.read(next, next + PAGE - 1, Number.MAX_SAFE_INTEGER);
      for (const { sequence, certificate } of records) digests.set(sequence, certificate.digest);
      next += records.length;
      const gap = decisions.gaps.find(({ from, through }) => from <= next && next <= through);
      if (gap !== undefined) next = gap.through + 1;
      else if (records.length === 0)
        throw new Error(`${member.name} has neither sequence ${String(next)} nor a gap there`);
    }
    return { last: decisions.lastSequence, digests };
  } finally {
    await folder.close();
  }
}

/**
 * Merges the members' logs, each of which may be partial. Throws if two logs differ at a sequence, or if no log
 * contains a sequence.
 */
export function oneLog(logs: readonly LogOnDisk[]): string[] {
  const last = Math.max(...logs.map((log) => log.last));
  return Array.from({ length: last }, (_, index) => {
    const held = new Set(logs.flatMap(({ digests }) => digests.get(index + 1) ?? []));
    const [digest] = held;
    if (digest === undefined || held.size > 1)
      throw new Error(`sequence ${String(index + 1)} has ${String(held.size)} digests: ${[...held].join(', ')}`);
    return digest;
  });
}

/** Returns the members whose log output contains their private key. */
export function leakedKeys(swarm: Swarm): string[] {
  return swarm.members
    .filter((member) => {
      const text = readFileSync(join(swarm.folder, member.name, 'key.json'), 'utf8');
      const { private_key: secret = '' } = JSON.parse(text) as { private_key?: string };
      if (secret.length <= 20) throw new Error(`${member.name} has no private key where it is looked for`);
      return member.log().includes(secret);
    })
    .map(({ name }) => name);
}
