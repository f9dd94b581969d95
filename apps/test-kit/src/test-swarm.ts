import { randomBytes } from 'node:crypto';
import { type SwarmClient, SwarmError } from '@concordat/client';
import { checkObject, checkSurplus, disposal, Turns } from '@concordat/client/internal';
import { MemberKeys, type SwarmIdentity } from '@concordat/consensus-node/parts';
import { type KeyPair, nativeHash, signatureSuite } from '@concordat/crypto';
import {
  clientId,
  createEpochTable,
  digestOfBytes,
  genesisToJson,
  nodeId,
  swarmId,
  toBase64Url,
} from '@concordat/protocol';
import { admissionBytes, type Ticket } from '@concordat/shared-state';
import { EventTurns } from './event-turns';
import { Expiry } from './expiry';
import { LoneMember } from './lone-member';
import { MemberApi } from './member-api';
import { SwarmClock } from './swarm-clock';
import { TestClients } from './test-clients';
import type { TestClientOptions, TestSwarm } from './types';

const PARTY = nodeId('node-0');
const SCHEME = 'ed25519';

const idOf = ({ publicKey }: KeyPair): string => clientId(nativeHash, publicKey);

/** Founds a swarm with the newest protocol. Its id is random, so nothing that a process remembers by swarm is reused. */
/** Makes a method reject the arguments after its first `count`. */
const exactly =
  <Args extends unknown[], Result>(name: string, count: number, method: (...args: Args) => Promise<Result>) =>
  async (...args: Args): Promise<Result> => {
    checkSurplus(`testSwarm.${name}`, args.slice(count));
    return method(...args);
  };

function found(memberKey: KeyPair, operatorKey: KeyPair): SwarmIdentity {
  const members = [{ nodeId: PARTY, publicKey: memberKey.publicKey }];
  const table = createEpochTable({ members, operators: [operatorKey.publicKey], signatureScheme: SCHEME });
  const genesis = { swarm: 'test', random: digestOfBytes(randomBytes(32)), table };
  const keys = new MemberKeys(PARTY, { scheme: SCHEME, ...memberKey }, '');
  return { genesis, swarmId: swarmId(nativeHash, genesis), nodeId: PARTY, keys };
}

/**
 * Starts a swarm in this process. Its one member runs the production consensus, state machine and API, and its clients
 * are ordinary clients. It needs no broker, port, file or context.
 *
 * @example
 * ```ts
 * await using swarm = await testSwarm();
 * const lock = await swarm.client.state.lock('deploy');
 * await swarm.loseLock('deploy');
 * assert(lock.signal.aborted);
 * ```
 */
export async function testSwarm(...surplus: []): Promise<TestSwarm> {
  checkSurplus('testSwarm', surplus);
  const suite = signatureSuite(SCHEME);
  const memberKey = suite.generate();
  const operatorKey = suite.generate();
  const approverKey = suite.generate();
  const identity = found(memberKey, operatorKey);
  const clock = new SwarmClock();
  const turns = new EventTurns();
  const member = new LoneMember(identity, clock, turns);
  const clients = new TestClients({ identity, api: new MemberApi(member), clock, turns });
  const expiry = new Expiry({ member, clock, turns, clients });
  const ownClients = new Map<KeyPair, SwarmClient>();
  const clientOf = (key: KeyPair): SwarmClient => ownClients.getOrInsertComputed(key, () => clients.create(key));
  const operator = clientOf(operatorKey);
  const clientIds: string[] = [];
  const steps = new Turns<'time'>();
  let closing: Promise<void> | undefined;

  function checkOpen(): void {
    if (closing !== undefined) throw new SwarmError('the test swarm is closed');
  }

  async function connect(admission?: TestClientOptions): Promise<SwarmClient> {
    checkOpen();
    const key = suite.generate();
    if (admission !== undefined) {
      checkObject('admission', admission);
      const proof = toBase64Url(suite.sign(key.privateKey, admissionBytes(identity.swarmId, PARTY, admission.name)));
      await clientOf(memberKey).clients.admit({ ...admission, party: PARTY, key: toBase64Url(key.publicKey), proof });
    }
    clientIds.push(idOf(key));
    return clients.create(key, admission !== undefined);
  }

  async function pendingTicket(kind: string): Promise<Ticket> {
    const { shared } = member;
    const find = (): Ticket | undefined =>
      [...shared.view.tickets.registry.open.values()].find((each) => each.kind === kind && each.state === 'asked');
    for (;;) {
      if (closing !== undefined)
        throw new SwarmError(`the test swarm closed before a ticket of kind ${kind} was pending`);
      const ticket = find();
      if (ticket !== undefined) return operator.tickets.get(ticket.id);
      await shared.until(() => find() !== undefined, Infinity);
    }
  }

  /** Runs the steps that change time one at a time. */
  const inTurn = (step: () => Promise<void>): Promise<void> =>
    steps.run('time', async () => {
      checkOpen();
      await step();
    });

  const close = (): Promise<void> => (closing ??= clients.close().finally(() => member.stop()));

  return {
    client: await connect(),
    operator,
    genesis: genesisToJson(identity.genesis),
    store: clients.store,
    connect: exactly('connect', 1, connect),
    setPolicy: exactly('setPolicy', 2, async (kind, terms = {}) => {
      checkObject('terms', terms);
      const approvers = [{ id: idOf(approverKey), name: 'approver' }];
      const others = clientIds.filter((id) => terms.approvers?.some((each) => each.id === id) !== true);
      const defaults = { name: kind, kinds: [kind], requesters: others, executors: others, approvers, rule: 1 };
      await operator.tickets.setPolicy({ ...defaults, ...terms }, { replace: true });
    }),
    pendingTicket: exactly('pendingTicket', 1, pendingTicket),
    approve: exactly('approve', 1, (ticket) => clientOf(approverKey).tickets.vote(ticket, true)),
    reject: exactly('reject', 2, (ticket, reason) => clientOf(approverKey).tickets.vote(ticket, false, { reason })),
    now: clock.now,
    advance: exactly('advance', 1, (ms) => inTurn(() => expiry.advance(ms))),
    loseLock: exactly('loseLock', 1, (name) => inTurn(() => expiry.loseLock(name))),
    close: exactly('close', 0, close),
    ...disposal(close),
  };
}
