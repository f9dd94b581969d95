import { setTimeout } from 'node:timers/promises';
import { type StateClient } from '@concordat/client/internal';
import { follow, FollowedVoter, readText, usageError } from '@concordat/tooling';
import { type Command, Option } from 'commander';
import { CLIENT_FORMS, ClientArguments, isFile, isFullName } from '../../clients/client-arguments';
import { type Session } from '../../session';
import { type StateOptions } from '../../state/connection';
import { FollowedApprover } from '../../ticket/followed-approver';
import { ticketLinks } from '../../ticket/links';
import { draftOf, type NotificationParts, type Recipient } from '../../ticket/notification';
import { Webhook, type WebhookAddress } from '../../ticket/webhook';
import { WEBHOOK_FORMATS } from '../../ticket/webhook-formats';
import { readSigningKey, SECRET_SETTING } from '../../ticket/webhook-headers';
import { proxyFor } from '../../ticket/webhook-proxy';
import { RECEIVERS } from '../../ticket/webhook-receivers';
import { parseEndpoint } from '../../ticket/webhook-request';

export interface WebhookOptions extends StateOptions {
  readonly kind?: string;
  readonly mine?: boolean;
  readonly webhook?: string;
  readonly webhookFile?: string;
  readonly webhookSecretFile?: string;
  readonly webhookFormat?: keyof typeof WEBHOOK_FORMATS;
  readonly webhookArguments?: boolean;
  readonly webhookApprover?: string;
}

const ADDRESS_BYTES_MAX = 16 * 1024;
const NTFY_TOPIC = /\/[\w-]{1,64}$/;

/** Adds the webhook's options to `concordat ticket watch`. */
export function webhookOptions(command: Command): Command {
  // `--webhook` has no parser, because a parser's error message would print the URL, which may contain a secret.
  return command
    .option(
      '--webhook <url>',
      'POST each ticket that waits for a vote (with --mine: for your vote) to this URL, at least once',
    )
    .addOption(
      new Option(
        '--webhook-file <file>',
        'like --webhook, but read the URL from a file, so that `ps` does not show it',
      ).conflicts('webhook'),
    )
    .option(
      '--webhook-secret-file <file>',
      `sign each POST as in Standard Webhooks, with the secret in this file (default: the secret in ${SECRET_SETTING})`,
    )
    .addOption(
      new Option('--webhook-format <format>', 'format of each POST; json is the default').choices(
        Object.keys(WEBHOOK_FORMATS),
      ),
    )
    .option('--webhook-arguments', "include the ticket's arguments, resource and purpose in a Slack or ntfy message")
    .addOption(
      new Option(
        '--webhook-approver <client>',
        `POST only the tickets that wait for this approver: ${CLIENT_FORMS}`,
      ).conflicts('mine'),
    );
}

/** Returns the webhook's address, if there is one. Throws a CliError if the webhook's options are invalid. */
export function addressOf(options: WebhookOptions, session: Session): WebhookAddress | undefined {
  const { webhook, webhookFile: file, webhookFormat: format = 'json' } = options;
  const text = file === undefined ? webhook : readText(file, 'address', ADDRESS_BYTES_MAX).trim();
  if (text === undefined) {
    const flag = Object.entries({
      '--webhook-secret-file': options.webhookSecretFile,
      '--webhook-format': options.webhookFormat,
      '--webhook-arguments': options.webhookArguments,
      '--webhook-approver': options.webhookApprover,
    }).find(([, value]) => value !== undefined)?.[0];
    if (flag !== undefined) throw usageError(`${flag} requires --webhook or --webhook-file.`);
    return undefined;
  }
  const address = parseEndpoint(text);
  if (address === undefined) throw usageError('the webhook must be an address that begins with http:// or https://.');
  if (format === 'json' && options.webhookArguments === true)
    throw usageError('--webhook-arguments requires --webhook-format slack or ntfy: json always contains the ticket.');
  if (format === 'ntfy' && !NTFY_TOPIC.test(address.url.pathname))
    throw usageError('the address of an ntfy webhook must end with its topic: 1 to 64 letters, digits, _ or -.');
  return {
    ...address,
    proxy: proxyFor(address.url, session.env),
    signingKey: readSigningKey(options.webhookSecretFile, session),
  };
}

/** Resolves `--mine` or `--webhook-approver`. Rejects with a CliError if the latter names no client. */
export async function recipientOf(
  swarm: StateClient,
  options: WebhookOptions,
  session: Session,
): Promise<Recipient | undefined> {
  const { webhookApprover: text, mine = false, timeoutMs } = options;
  if (text === undefined) return mine ? new FollowedVoter(swarm.tickets) : undefined;
  const id = await new ClientArguments(options, session).id(text, '--webhook-approver', 'refer');
  const recipient = new FollowedApprover(swarm, id, isFullName(text) && !isFile(text) ? text : undefined);
  await recipient.reload({ timeoutMs });
  if (!recipient.isInPolicy)
    session.output.warning(
      `no policy that you can read has the approver ${text}, so nothing is posted until one does.`,
    );
  return recipient;
}

const pause = (delayMs: number, signal: AbortSignal): Promise<void> =>
  setTimeout(delayMs, undefined, { signal }).catch(() => undefined);

export function createWebhook(
  swarm: StateClient,
  address: WebhookAddress,
  recipient: Recipient | undefined,
  options: WebhookOptions,
  session: Session,
): Webhook {
  const { kind, timeoutMs, webhookFormat: format = 'json', webhookArguments = false } = options;
  const { output } = session;
  // Slack and ntfy cannot verify a signature.
  if (format === 'json' && address.signingKey === undefined)
    output.warning(`webhook requests are not signed: pass --webhook-secret-file, or set ${SECRET_SETTING}.`);
  const parts: NotificationParts = {
    swarm,
    recipient,
    timeoutMs,
    output,
    pause,
    linkOf: ticketLinks(options, session),
    format: (notice) => WEBHOOK_FORMATS[format](notice, webhookArguments),
  };
  return new Webhook({
    address,
    receiver: RECEIVERS[format],
    swarmId: swarm.tickets.swarmId ?? '',
    follow: (signal, onListed) => follow(swarm.tickets, { kind, voter: recipient, timeoutMs, signal, onListed }),
    isDue: (ticket) => recipient?.awaitsVote(ticket) ?? ticket.waiting_for.length > 0,
    draftOf: (tickets, signal) => draftOf(parts, tickets, signal),
    pause,
    output,
  });
}
