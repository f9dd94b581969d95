import { removePerson, withdrawInvitations } from '@concordat/provisioning';
import { EXIT } from '@concordat/tooling';
import { type Command } from 'commander';
import { remainsOf } from '../../clients/after-revocation';
import { type Output } from '../../output/output';
import { type Session } from '../../session';
import { type NamedClient, type Report, runForClient } from './client-command';
import { type SponsorOptions, sponsorOptions } from './client-options';

interface PersonReport extends Report {
  readonly revoked?: readonly string[];
  readonly invitations_withdrawn: boolean;
  readonly remaining_keys?: readonly string[];
}

/** Registers `concordat client uninvite` and `remove-person`. */
export function registerPeople(parent: Command, session: Session): void {
  const command = (name: string, action: typeof remove, description: string): Command =>
    sponsorOptions(parent.command(name).description(description))
      .argument('<name>', 'name of the person, as you gave it to `concordat client invite`')
      .action(
        session.action((text: string, _options: SponsorOptions, parsed: Command) =>
          runForClient(text, parsed, session, (person) => action(person, session.output)),
        ),
      );

  command(
    'uninvite',
    uninvite,
    'Withdraw all open invitations of a person, and keep the enrolled passkeys. Needs a quorum.',
  );
  command(
    'remove-person',
    remove,
    `Revoke all devices and withdraw all open invitations of a person. Exits with ${EXIT.no} if a policy lets another key cast the person's vote, and with ${EXIT.unreachable} if the removal is incomplete because no quorum responds.`,
  );
}

async function uninvite({ sponsor, name, fullName }: NamedClient): Promise<PersonReport> {
  const keys = (await withdrawInvitations(sponsor, name)).map((key) => `${sponsor.party}/${key}`);
  const kept = `These keys are already enrolled, and stay valid: ${keys.join(', ')}. \`concordat party revoke\` ends one.`;
  const lines = [`Withdrew all open invitations of ${fullName}.`, ...(keys.length === 0 ? [] : [kept])];
  return { id: undefined, invitations_withdrawn: true, remaining_keys: keys, lines };
}

async function remove({ sponsor, name, fullName }: NamedClient, output: Output): Promise<PersonReport> {
  const { party, swarm } = sponsor;
  const { deferred, revoked: names } = await removePerson(sponsor, name);
  const revoked = names.map((key) => `${party}/${key}`);
  const report = { id: undefined, revoked, invitations_withdrawn: deferred === undefined };
  if (deferred !== undefined) {
    const line = `Revoked ${revoked.join(', ')}, so far only locally. ${fullName} may have open invitations and further keys: repeat this command when the swarm has a quorum.`;
    return { ...report, deferred, lines: [line], exitCode: EXIT.unreachable };
  }
  const { keys, listings, warnings } = await swarm.withClient((client, limits) =>
    remainsOf(client, { party, person: name }, limits),
  );
  for (const warning of warnings) output.warning(warning);
  const lines = [
    revoked.length === 0 ? `${fullName} has no key left to revoke.` : `Revoked ${revoked.join(', ')}.`,
    `Withdrew all open invitations of ${fullName}.`,
    ...(keys.length === 0
      ? []
      : [
          `The removal is incomplete: ${keys.join(', ')} can still cast the vote of ${fullName}. If the person holds such a key, its party must revoke it.`,
        ]),
    ...(listings.length === 0 ? [] : ['To take the person out of the policies, the operators run:']),
    ...listings.map(({ policy, key }) => `  concordat ticket policy update ${policy} --remove-approver ${key}`),
  ];
  return { ...report, remaining_keys: keys, lines, exitCode: keys.length === 0 ? EXIT.done : EXIT.no };
}
