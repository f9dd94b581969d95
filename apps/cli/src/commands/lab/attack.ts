import {
  attackLocalSwarm,
  ATTACKS,
  type AttackName,
  type AttackOptions,
  type AttackOutcome,
  type AttackPlan,
  type Observation,
} from '@concordat/lab';
import { EXIT, renderFields, type ExitCode } from '@concordat/tooling';
import { Argument, type Command } from 'commander';
import { selectorOf } from '../../discovery/choose-swarm';
import { folderOption } from '../../discovery/parts';
import { orDuration } from '../../arguments/duration';
import { natsUrl, positive, subjectToken } from '../../arguments/options';
import { type Session } from '../../session';

/**
 * Registers `concordat lab attack KIND`, which makes a member of a local swarm misbehave. Exits with 0 if the attack
 * was detected.
 */
export function registerAttack(program: Command, session: Session): void {
  program
    .command('attack')
    .description(
      "Simulate an attack on a local swarm by using one of its members' keys, and show which guards detect it. Exits with 0 if the attack was detected.",
    )
    .addArgument(new Argument('<kind>', 'kind of attack, described below').choices(Object.keys(ATTACKS)))
    .addOption(folderOption())
    .option(
      '--node-id <id>',
      'member that misbehaves (default: the last member; collude uses the last f members)',
      subjectToken,
    )
    .option('--strength <share>', 'intensity of the attack: above 0, at most 1', positive(1), 1)
    .option(
      '--duration <time>',
      'duration of the attack, in seconds or with a unit',
      orDuration(1_000, positive(3_600)),
      20,
    )
    .option(
      '--until-answered',
      'stop as soon as the orchestrator responds; equivocate and collude continue until their members are isolated, and slow-leader until PBFT has another leader',
      false,
    )
    .option('--nats <url>', 'URL of the NATS server, for a local swarm that was not started by `concordat up`', natsUrl)
    .addHelpText('after', `\n${helpText()}`)
    .action(session.action((kind: AttackName, options: AttackOptions) => attack(kind, options, session)));
}

const helpText = (): string =>
  Object.entries(ATTACKS)
    .map(([name, { description }]) => `  ${name.padEnd(13)}${description}`)
    .join('\n');

async function attack(kind: AttackName, options: AttackOptions, session: Session): Promise<ExitCode> {
  const { plan, watchers, outcome } = await attackLocalSwarm(kind, options, {
    selectorOf: (name) => selectorOf({ name, folder: options.data }),
    onBegin: (plan, watchers) => printStart(kind, plan, watchers, session),
    onRemark: (remark) => session.output.event({ event: remark.kind, ...remark }, remarkText(remark)),
  });
  return printOutcome(kind, plan, watchers, outcome, session);
}

const namesOf = ({ members }: AttackPlan): string[] => members.map(({ nodeId }) => nodeId);
const secondsText = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;
const remarkText = ({ by, after_ms: afterMs, text }: Observation): string =>
  `after ${secondsText(afterMs)} ${by}: ${text}`;

function printStart(kind: AttackName, order: AttackPlan, watchers: readonly string[], { output }: Session): void {
  const {
    attack: { description },
    strength,
    durationMs,
  } = order;
  const names = namesOf(order);
  const value = { event: 'attack', attack: kind, members: names, strength, duration_ms: durationMs, watchers };
  const watched =
    watchers.length === 0 ? 'No guard that could detect it is running' : `Watched by ${watchers.join(' and ')}`;
  output.event(value, `${kind} by ${names.join(', ')} for ${secondsText(durationMs)}: ${description}. ${watched}.`);
}

function printOutcome(
  kind: AttackName,
  order: AttackPlan,
  watchers: readonly string[],
  { first, decisions, isolated }: AttackOutcome,
  { output }: Session,
): ExitCode {
  const remarks = ['proof', 'report', 'replacement'] as const;
  const [detected] = remarks.flatMap((one) => first.get(one) ?? []).sort((a, b) => a.after_ms - b.after_ms);
  const replaced = first.get('replacement');
  const answered = first.get('response') ?? replaced;
  const { decided, failed, slowest_ms: slowestMs, reason } = decisions;
  const failures = failed === 0 ? 'none failed' : `${failed} failed: ${reason ?? ''}`;
  output.result(
    {
      attack: kind,
      members: namesOf(order),
      watchers,
      detected: detected ?? null,
      answered: answered ?? null,
      ...(replaced && { replaced }),
      decisions,
      isolated,
    },
    () =>
      renderFields([
        ['detected', detected === undefined ? 'no' : remarkText(detected)],
        ['first response', answered === undefined ? 'no' : remarkText(answered)],
        ['decisions during the attack', `${decided}, the slowest in ${slowestMs} ms; ${failures}`],
        ['isolated', isolated.length === 0 ? 'no' : `${isolated.join(', ')}, whose votes no longer count`],
      ]),
  );
  return detected === undefined ? EXIT.no : EXIT.done;
}
