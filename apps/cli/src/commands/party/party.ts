import { type Command } from 'commander';
import { type Session } from '../../session';
import { registerAccess } from './party-access';
import { registerChanges } from './party-changes';
import { registerRevocations } from './party-clients';
import { registerFounding } from './party-founding';

/** Registers `concordat party` and its subcommands. */
export function registerParty(program: Command, session: Session): void {
  const party = program
    .command('party')
    .description(
      'Run a swarm together with other organisations. Each party has one member, one operator key, its own NATS server and its own certificate authority.',
    );
  registerFounding(party, session);
  registerAccess(party, session);
  registerRevocations(party, session);
  registerChanges(party, session);
}
