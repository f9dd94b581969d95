import { fdatasync, fdatasyncSync, ftruncateSync, openSync, writevSync } from 'node:fs';
import { nativeHash } from '@concordat/crypto';
import { connectClient } from '@concordat/nats';
import { fromHex, subjectsOf, swarmId } from '@concordat/protocol';
import { type Msg } from 'nats';
import { readGenesisFile } from '../../genesis-file';
import { BareMember, type BareMemberOptions } from './bare-member';

/** What the process of a bare member is told first; keys in hexadecimal. */
export interface BarePlan {
  readonly self: number;
  readonly privateKey: string;
  readonly publicKeys: readonly string[];
  readonly natsUrl: string;
  readonly genesisFile: string;
  readonly logFile: string;
}

const DECIDED = Buffer.from('{"status":"decided"}');

/** The log begins anew at this length, as a member's does. */
const LOG_BYTES_MAX = 64 << 20;
/** A sync of less blocks, which is the cheaper way for it; members do likewise. */
const BLOCKING_BYTES_MAX = 64 << 10;

/** A file with one sync at a time, for all that waits. */
function groupCommit(path: string): BareMemberOptions['log'] {
  const file = openSync(path, 'a');
  const waiting: { readonly bytes: Buffer; readonly onDurable: () => void }[] = [];
  let [isBusy, length] = [false, 0];
  const sync = (): void => {
    const group = waiting.splice(0);
    isBusy = group.length > 0;
    if (!isBusy) return;
    if (length > LOG_BYTES_MAX) ftruncateSync(file, (length = 0));
    const written = writevSync(
      file,
      group.map(({ bytes }) => bytes),
    );
    length += written;
    const onSynced = (error: Error | null): void => {
      if (error !== null) throw error;
      for (const { onDurable } of group) onDurable();
      sync();
    };
    if (written > BLOCKING_BYTES_MAX) {
      fdatasync(file, onSynced);
      return;
    }
    fdatasyncSync(file);
    onSynced(null);
  };
  return (bytes, onDurable) => {
    waiting.push({ bytes, onDurable });
    if (!isBusy) sync();
  };
}

async function start({ self, privateKey, publicKeys, natsUrl, genesisFile, logFile }: BarePlan): Promise<void> {
  const genesis = readGenesisFile(genesisFile);
  const connection = await connectClient({ servers: natsUrl, noEcho: true, noAsyncTraces: true });
  const member = new BareMember({
    self,
    privateKey: fromHex(privateKey),
    publicKeys: publicKeys.map(fromHex),
    swarmId: swarmId(nativeHash, genesis),
    send: (message, to) => connection.publish(`bare.${to ?? 'all'}`, message),
    log: groupCommit(logFile),
    later: (callback, delayMs) => (delayMs === 0 ? setImmediate(callback) : setTimeout(callback, delayMs)),
  });
  const listen = (subject: string, take: (message: Msg) => void, queue?: string): void =>
    void connection.subscribe(subject, { ...(queue && { queue }), callback: (_, message) => take(message) });
  for (const to of ['all', self])
    listen(`bare.${to}`, ({ data }) => member.receive(Buffer.from(data.buffer, data.byteOffset, data.length)));
  for (const verb of ['propose', 'submit'] as const)
    listen(
      subjectsOf(genesis.swarm).api(verb),
      (call) => member[verb](call.data, () => call.respond(DECIDED)),
      'ready',
    );
  await connection.flush();
}

/** The process of a bare member, until its parent is gone. It answers its plan, and every later message, with its processor time in µs. */
export async function serveBareMember(): Promise<void> {
  let started: Promise<void> | undefined;
  process.on('message', (plan) => {
    // Only a BareExchange is at the other end.
    started ??= start(plan as BarePlan);
    void started.then(() => {
      const { user, system } = process.cpuUsage();
      process.send?.(user + system);
    });
  });
  await new Promise<void>((resolve) => process.once('disconnect', () => resolve()));
  // The connection would keep the process alive.
  process.exit();
}
