import { dirname } from 'node:path';
import { nativeHash } from '@concordat/crypto';
import { FIRST_VALUE, missingText, missingValue, withoutSecrets, type Ready } from '@concordat/local-swarm';
import { Committee, subjectsOf, view as toView, type EngineName } from '@concordat/protocol';
import { commandLine, renderTable } from '@concordat/tooling';
import { selectorOf } from '../../discovery/choose-swarm';

/**
 * Returns the leader at the time of the first decision. Returns undefined for HotStuff, whose leader changes every
 * second block.
 */
function leaderOf({ first, state: { genesis } }: Ready): string | undefined {
  const { table } = genesis;
  if (table.engine === 'hotstuff' || first === undefined) return undefined;
  const committee = new Committee(table, nativeHash);
  return committee.member(committee.leaderOf(toView(first.proof.view)))?.nodeId;
}

const ENGINE_TEXTS: Readonly<Record<EngineName, string>> = {
  pbft: '',
  hotstuff: ' with HotStuff and rotating leaders',
};

/** Builds the `ready` event that `up --json` prints. */
export function readyValue(ready: Ready): object {
  const { state, natsUrl, members, first } = ready;
  const leader = leaderOf(ready);
  const out = new Set(ready.missing.map(({ nodeId }) => nodeId));
  return {
    event: 'ready',
    swarm: state.genesis.swarm,
    protocol: state.genesis.table.engine,
    nats_url: withoutSecrets(natsUrl),
    genesis_file: state.genesisFile,
    created: state.created,
    pid: process.pid,
    nodes: members.map(({ nodeId, url, process: { pid } }, index) => ({
      node_id: nodeId,
      url,
      pid: pid ?? null,
      role: nodeId === leader ? 'leader' : 'member',
      takes_part: !out.has(nodeId),
      log_file: state.members[index]?.logFile,
    })),
    missing: ready.missing.map(missingValue),
    repaired: ready.repaired,
    guards: ready.guards.map(({ name, url, logFile, process: { pid } }) => ({
      name,
      url,
      pid: pid ?? null,
      log_file: logFile,
    })),
    first_decision: first && {
      proposal_id: first.state.proposal_id,
      decided_value: first.proof.decided_value,
      view: first.proof.view,
      sequence: first.proof.sequence,
      certificate_holds: true,
    },
  };
}

/** Formats the startup summary, with example commands that the user can copy. */
export function describeReady(ready: Ready): string {
  const { state, natsUrl, members, first } = ready;
  const leader = leaderOf(ready);
  const out = new Set(ready.missing.map((one) => one.nodeId));
  const rows = members.map(({ nodeId, url, process: { pid } }) => [
    nodeId,
    url,
    pid,
    out.has(nodeId) ? 'missing' : nodeId === leader ? 'leader' : 'member',
  ]);
  const guardRows = ready.guards.map(({ name, url, process: { pid } }) => [name, url, pid, 'guard']);
  const server = ready.asked.url;
  const body = { value: FIRST_VALUE };
  const subject = subjectsOf(state.genesis.swarm).api('propose');
  const selector = selectorOf({ name: state.genesis.swarm, folder: dirname(state.genesisFile) });
  const command = (...args: readonly string[]): string => commandLine(...args, '--swarm', selector);
  const result =
    first === undefined
      ? 'It rejects new writes because the disk is nearly full: free some space, or lower RETAIN_MEBIBYTES.'
      : `As a test, it decided this sample value (proposal id ${first.state.proposal_id}):\n  ${JSON.stringify(first.proof.decided_value)}`;
  return [
    '',
    `Swarm ${state.genesis.swarm} is up${ENGINE_TEXTS[state.genesis.table.engine]}. ${result}`,
    renderTable(['node', 'url', 'pid', 'role'], [...rows, ...guardRows]),
    ...ready.missing.map(missingText),
    ...ready.repaired,
    `Open the live page to watch the swarm, kill members and simulate attacks: ${server}/`,
    'Propose a value (over HTTP, over NATS, or with this CLI):',
    `  curl -s -X POST '${server}/api/v1/propose?wait=true' -H 'content-type: application/json' -d '${JSON.stringify(body)}'`,
    `  nats --server ${withoutSecrets(natsUrl)} req ${subject} '${JSON.stringify({ ...body, wait: true })}'`,
    `  ${command('decide', JSON.stringify(FIRST_VALUE))}`,
    `HTTP API reference: ${server}/api/docs`,
    `Add a member: ${command('member', 'add-node', '--detach')}`,
    `Logs are in ${state.members[0]?.logFile ?? ''}, and in the other members' directories. Ctrl-C (or kill ${process.pid}) stops everything.`,
    `Members of a new swarm limit their disk use by deleting old decisions. Show the limit: ${command('status')}`,
    `Stop it from another terminal: ${command('down')}`,
  ].join('\n');
}
