import { brokerAddresses } from '@concordat/nats';
import { normalizeText } from '@concordat/protocol';
import { httpAddress } from '../swarm/links/member-address';
import { ContextError } from './context-error';
import type { SwarmContext } from './context-format';

// The precedence rules of commands and programs, without I/O. The Python client follows the same rules, and the tests
// of all three run the cases in resolver-cases.json.

export type Environment = Readonly<Record<string, string | undefined>>;
type Addresses = Pick<SwarmContext, 'servers' | 'members' | 'orchestrator' | 'memoryLogger' | 'nats'>;

/** The user's choice of a context. */
export interface Selection {
  /** The name of a saved context, or a path. */
  readonly name: string;
  /** `--context` also stands for a program's option `context`. */
  readonly source: '--context' | 'CONCORDAT_CONTEXT' | 'concordat context use';
}

/** An address with which the user has identified a swarm. */
export interface NamedAddress {
  /** The option or environment variable that supplied the address. */
  readonly source: string;
  readonly url: string;
  readonly isMember: boolean;
}

/** Returns the context that the option, the environment or `concordat context use` selects, in that order. */
export function selectContext(
  option: string | undefined,
  env: Environment,
  current?: () => string | undefined,
): Selection | undefined {
  if (option !== undefined) return { name: option, source: '--context' };
  const variable = normalizeText(env['CONCORDAT_CONTEXT'] ?? '');
  if (variable !== '') return { name: variable, source: 'CONCORDAT_CONTEXT' };
  const name = current?.();
  return name === undefined ? undefined : { name, source: 'concordat context use' };
}

/**
 * Returns the addresses in the environment, unless an option selects the context. The member comes first, because it
 * identifies a swarm more precisely than a broker. An invalid address is kept: only a command that uses it must fail.
 */
export function addressVariables(env: Environment, selection?: Selection): NamedAddress[] {
  if (selection?.source === '--context') return [];
  const member = normalizeText(env['CONCORDAT_URL'] ?? '');
  const broker = normalizeText(env['NATS_URL'] ?? '');
  const parsed = brokerAddresses(broker);
  return [
    { source: 'CONCORDAT_URL', url: member && (httpAddress(member) ?? member), isMember: true },
    { source: 'NATS_URL', url: 'url' in parsed ? parsed.url : broker, isMember: false },
  ].filter(({ url }) => url !== '');
}

/** Returns true if the context has this normalized address, or each address of a comma-separated list. */
export function listsAddress(context: Addresses, address: string): boolean {
  const { servers, members = [], orchestrator, memoryLogger, nats } = context;
  const own = [...servers, ...members.map(({ url }) => url), orchestrator, memoryLogger, ...(nats?.split(',') ?? [])];
  return own.includes(address) || address.split(',').every((each) => own.includes(each));
}

/**
 * Returns the reason why the selected context does not apply, if a source of higher rank names something outside it.
 * Options rank above variables, and variables above the current context. Throws a ContextError for equal ranks.
 */
export function whyOverridden(
  selection: Selection,
  context: Addresses & { readonly name: string },
  variables: readonly NamedAddress[],
  options?: { readonly addresses: readonly NamedAddress[]; readonly isOtherGenesis: boolean },
): string | undefined {
  const unlisted = (all: readonly NamedAddress[] = []): string | undefined =>
    all.find(({ url }) => !listsAddress(context, url))?.source;
  const option = options?.isOtherGenesis === true ? '--genesis' : unlisted(options?.addresses);
  const source = option ?? unlisted(variables);
  if (source === undefined) return undefined;
  // The address is not printed, because it may contain a password.
  const conflict = `${source} names ${source === '--genesis' ? 'a genesis' : 'an address'} that is not in the context ${context.name}`;
  if (selection.source !== (option === undefined ? 'CONCORDAT_CONTEXT' : '--context')) return conflict;
  throw new ContextError(`${conflict}: remove ${source} or ${selection.source}, or change the context`);
}
