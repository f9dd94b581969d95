import { join } from 'node:path';
import {
  ControlClient,
  createMemberPaths,
  describeEnd,
  following,
  freePorts,
  LocalOperators,
  LocalSwarm,
  spawnFrom,
  startReaper,
  untilItVotes,
  useBroker,
} from '@concordat/local-swarm';
import {
  aborted,
  cliMain,
  EXIT,
  memberMain,
  processLifetime,
  proveMemberKey,
  readGenesisFile,
  readMemberKey,
  type ExitCode,
} from '@concordat/tooling';
import { type Command } from 'commander';
import { accessOf, brokerUrlOf } from '../../discovery/broker';
import { folderOption, PartOption } from '../../discovery/parts';
import { warnOfQuorum } from '../../changes/approve-change';
import { describeChange, reportOf } from '../../changes/member-report';
import { apiOf } from '../../member-api';
import { subjectToken } from '../../arguments/options';
import { memberUrlOf, serverOption, tokenOf, type ServerOptions, type Session } from '../../session';

interface AddOptions extends ServerOptions {
  readonly data: string;
  readonly nodeId?: string;
  readonly nats?: string;
  readonly detach?: boolean;
}

const HOST = '127.0.0.1';

/**
 * Registers `concordat member add-node`, which adds a member to the local swarm that `up` runs. The next `up` starts
 * the new member with the others.
 */
export function registerAddNode(program: Command, session: Session): void {
  program
    .command('add-node')
    .description(
      'Add a member to a running local swarm: create its key, start its process, and join it to the swarm. The new member runs in this terminal until you press Ctrl-C, unless you pass --detach.',
    )
    .option('-d, --detach', 'let the running `concordat up` run the new member, and return when the member can vote')
    .addOption(folderOption())
    .option('--node-id <id>', 'id of the new member (default: the next free node-<n>)', subjectToken)
    .addOption(new PartOption('broker', '--nats <url>', 'URL of the NATS server'))
    .addOption(serverOption())
    .addHelpText(
      'after',
      '\nWithout --detach, the new member stops when this command exits. It remains in the member table, and is down\nuntil you restart `concordat up`.',
    )
    .action(
      session.action((options: AddOptions) =>
        options.detach === true ? addDetached(options, session) : addNode(options, session),
      ),
    );
}

async function addDetached({ data, nodeId }: AddOptions, session: Session): Promise<ExitCode> {
  const control = await ControlClient.connect(data);
  const progress = session.output.progress('starting the new member, and waiting for the swarm to admit it');
  try {
    const added = await control.add(nodeId);
    const { node_id: node, url, epoch } = added;
    warnOfQuorum(added, session);
    session.output.result(
      { event: 'ready', ...added },
      () =>
        `${node} is a voting member from epoch ${epoch}, and listens on ${url}. \`concordat up\` runs it with the other members.`,
    );
    return EXIT.done;
  } finally {
    progress.stop();
    control.close();
  }
}

async function addNode(options: AddOptions, session: Session): Promise<ExitCode> {
  const { data } = options;
  const genesisFile = join(data, 'genesis.json');
  const genesis = readGenesisFile(genesisFile);
  const spawn = spawnFrom(memberMain());
  // Check the contacted member and the operators' keys before creating any files for the new member.
  const url = memberUrlOf(options, session);
  const { token } = session.target.credentialsFor(url, tokenOf(session));
  const operators = await LocalOperators.of({ state: { genesis, genesisFile }, url, token });
  const natsUrl = options.nats ?? (await brokerUrlOf(session.target));
  const memberFiles = createMemberPaths({ genesis, genesisFile }, options.nodeId);
  const { nodeId: node } = memberFiles;
  session.output.event(
    { event: 'foreground', node_id: node },
    `${node} runs in this terminal until you press Ctrl-C. Use --detach to let \`concordat up\` run it instead.`,
  );
  const lifetime = processLifetime(process);
  const reaper = startReaper(cliMain);
  const swarm = new LocalSwarm({
    state: { genesis, genesisFile, members: [memberFiles], created: false, repaired: [] },
    broker: await useBroker(natsUrl, accessOf({}, session)),
    reaper,
    httpPorts: await freePorts(1, HOST),
    env: session.env,
    spawn,
    restarts: true,
    onMemberEnd: (end) =>
      session.output.event({ event: 'member_ended', node_id: node }, `${node} exited: ${describeEnd(end)}`),
    onMemberRestart: (_, pid) =>
      session.output.event({ event: 'member_restarted', node_id: node, pid }, `${node} was restarted (pid ${pid})`),
  });
  try {
    const { signal } = lifetime;
    const waiting = { signal, output: session.output };
    await swarm.start(waiting, following);
    const change = { kind: 'join', ...proveMemberKey(genesis, node, readMemberKey(memberFiles.keyFile)) } as const;
    const applied = await operators.approve(change);
    warnOfQuorum(applied, session);
    const [member] = swarm.members;
    // The new member enters the new epoch slightly later than the member that handled the join request.
    if (member !== undefined) await untilItVotes(member, waiting);
    const report = await reportOf(change, { status: 'effective', ...applied }, apiOf(options, session), genesisFile);
    session.output.result(report, () => describeChange(report));
    const ready = { event: 'ready', node_id: node, url: member?.url, pid: member?.process.pid };
    session.output.result(
      ready,
      () => `${node} is now a voting member, and listens on ${member?.url ?? ''}. Press Ctrl-C to stop it.`,
    );
    await aborted(signal);
    return EXIT.done;
  } catch (thrown) {
    if (lifetime.signal.aborted) return EXIT.no;
    throw thrown;
  } finally {
    await swarm.stop();
    reaper.close();
    lifetime.end();
  }
}
