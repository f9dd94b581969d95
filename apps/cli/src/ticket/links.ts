import { ticketLink } from '@concordat/client';
import { httpAddress, type VoteLink } from '@concordat/client/internal';
import { usageError } from '@concordat/tooling';
import { type BrokerOptions } from '../arguments/broker-options';
import { DEFAULTS } from '../discovery/parts';
import { type ServerOptions, type Session } from '../session';

/** Returns the link to a ticket on the live page, or undefined if the page's address is not known. */
export type LinkOf = (id: number) => string | undefined;

type LinkOptions = ServerOptions & Pick<BrokerOptions, 'nats'>;
type LinkSession = Pick<Session, 'setting' | 'target'>;

const PAGE_URL_LENGTH_MAX = 256;

/** Removes any password and query, because links are passed on to other people. Returns undefined unless it is HTTP. */
function pageAddress(text = ''): string | undefined {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  const address = url !== undefined && /^https?:$/.test(url.protocol) ? url.origin + url.pathname : undefined;
  return address !== undefined && address.length <= PAGE_URL_LENGTH_MAX ? address : undefined;
}

function memberAddress({ server, nats }: LinkOptions, session: LinkSession): string | undefined {
  const { target } = session;
  if (server !== undefined) return server;
  // A browser has a separate voting key for each address, so do not use whichever member responded first.
  if (target.context !== undefined) return target.context.servers[0] ?? target.context.members?.[0]?.url;
  const named = session.setting('CONCORDAT_URL');
  if (named !== undefined) return httpAddress(named) ?? named;
  const usesBroker = (nats ?? session.setting('NATS_URL')) !== undefined;
  return target.urlsOf('member')[0] ?? (usesBroker ? undefined : DEFAULTS.member);
}

/** Returns the fields for JSON output: the first link, and all links if there are several. */
export const linkFields = (links: readonly VoteLink[]): { link: string | undefined; links?: readonly VoteLink[] } => ({
  link: links[0]?.link,
  ...(links.length > 1 && { links }),
});

/** Links to CONCORDAT_PAGE_URL, or else to a member. Throws a CliError if that variable is invalid. */
export function ticketLinks(options: LinkOptions, session: LinkSession): LinkOf {
  const setting = session.setting('CONCORDAT_PAGE_URL');
  if (setting !== undefined && pageAddress(setting) === undefined)
    throw usageError(
      `CONCORDAT_PAGE_URL must be an address such as https://example.com/concordat, of at most ${PAGE_URL_LENGTH_MAX} characters.`,
    );
  return (id) => {
    // A server may find its swarm long after it has started.
    const page = pageAddress(setting ?? memberAddress(options, session));
    return page === undefined ? undefined : ticketLink(page, id);
  };
}
