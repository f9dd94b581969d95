import { DAY_MS } from '@concordat/protocol';
import { inviteApprover } from '@concordat/provisioning';
import { isPasskeyOrigin } from '@concordat/shared-state';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { duration } from '../../arguments/duration';
import { type Output } from '../../output/output';
import { type Session } from '../../session';
import { type NamedClient, type Report, runForClient } from './client-command';
import { type SponsorOptions, sponsorOptions } from './client-options';
import { announcePoolCut } from './first-admission';

interface InviteOptions extends SponsorOptions {
  readonly url?: string;
  readonly expires: number;
}

type InviteReport = Report & Readonly<Record<'client' | 'link' | 'expires_at', string>>;

const EXPIRY_MAX_MS = 30 * DAY_MS;
const DEFAULT_COLUMNS = 80;

/** Returns the origin as a browser writes it. */
function pageOrigin(text: string): string {
  const { origin, href } = URL.canParse(text) ? new URL(text) : { origin: '', href: '' };
  if (isPasskeyOrigin(origin) && [`${origin}/`, `${origin}/approve`].includes(href)) return origin;
  throw new InvalidArgumentError(
    'It must be https://NAME[:PORT] or http://localhost:PORT, without a path. Passkeys do not work at an IP address.',
  );
}

/** Registers `concordat client invite`. */
export function registerInvite(parent: Command, session: Session): void {
  sponsorOptions(parent.command('invite'))
    .description(
      'Print a link and a QR code with which one person creates a passkey for approving tickets. If the name has a key, the passkey is named NAME-2. Needs a quorum.',
    )
    .argument('<name>', "name of the approver, or MEMBER/NAME in one organisation's swarm (default: the first member)")
    .option(
      '--url <url>',
      'address at which browsers reach the member (default in a local swarm: localhost)',
      pageOrigin,
    )
    .addOption(
      new Option('--expires <duration>', 'time after which the link stops working, at most 30d')
        .argParser(duration(1_000, EXPIRY_MAX_MS))
        .default(DAY_MS, '1d'),
    )
    .action(
      session.action((text: string, options: InviteOptions, command: Command) =>
        runForClient(text, command, session, (client) => invite(client, options, session.output)),
      ),
    );
}

/** The code needs colours, so it is not written to a file or a pipe. */
async function qrCode(link: string, { json, surroundings }: Output): Promise<readonly string[]> {
  if (json || surroundings.outIsTerminal !== true) return [];
  const { qrCodeLines } = await import('../../output/qr-code');
  const columns = surroundings.columns || DEFAULT_COLUMNS;
  return [...(qrCodeLines(link, columns) ?? ['The terminal is too narrow for the QR code.']), ''];
}

async function invite(
  { sponsor, name, fullName }: NamedClient,
  options: InviteOptions,
  output: Output,
): Promise<InviteReport> {
  await announcePoolCut(sponsor, "the passkey's admission", output);
  const expiresAtSeconds = Math.ceil((Date.now() + options.expires) / 1_000);
  const {
    link,
    isReused,
    name: invited,
  } = await inviteApprover(sponsor, { name, origin: options.url, expiresAtSeconds });
  const client = `${sponsor.party}/${invited}`;
  const expiresAt = new Date(expiresAtSeconds * 1_000).toISOString().replace('.000', '');
  const isFurtherKey = invited !== name;
  const addKey = `  concordat ticket policy update POLICY --add-key ${fullName}=${client}:CODE`;
  const lines = [
    ...(await qrCode(link, output)),
    ...(isFurtherKey ? [`${fullName} already has a key, so the new passkey is named ${client}.`] : []),
    `This link creates the passkey ${client}. It works once, until ${expiresAt}:`,
    `  ${link}`,
    ...(link.startsWith('http:') ? ['It works only in a browser on this machine. For a phone, pass --url.'] : []),
    '',
    'The page then shows a code. Let the approver read it to you, and pass it as CODE:',
    isFurtherKey ? addKey : `  concordat ticket policy update POLICY --add-approver ${client}:CODE`,
    ...(isReused && !isFurtherKey
      ? ['If the policy still lists this approver with the revoked key, run instead:', addKey]
      : []),
    ...(isFurtherKey ? ['If an earlier key is lost, revoke it with `concordat party revoke`.'] : []),
  ];
  return { id: undefined, client, link, expires_at: expiresAt, lines };
}
