import { subjectsOf } from '@concordat/protocol';

/**
 * An account of the broker that holds somebody's streams and nothing else. Whoever may set up a stream chooses what it takes in and where it is repeated: in an
 * account of its own there is nothing but what is meant for it.
 */
export interface StreamAccount {
  readonly account: string;
  /** What its streams take in. */
  readonly subjects: readonly string[];
  readonly streams: readonly string[];
}

/** Says whether there are streams at all: clients ask first. */
export const STREAMS_INFO = '$JS.API.INFO';
const API = '$JS.API.';
const KEEPING = ['INFO', 'CREATE', 'UPDATE', 'MSG.GET'];
const TIDYING = ['PURGE', 'DELETE'];

/** Copies that members keep of decisions, and the memory-logger of its log. */
export const decisionAccount = (swarm: string): StreamAccount => ({
  account: 'DECISIONS',
  subjects: [subjectsOf(swarm).event('decisions')],
  streams: [`decisions_${swarm}`],
});

/** See decisionAccount. */
export const securityAccount = (swarm: string): StreamAccount => ({
  account: 'SECURITY',
  subjects: [`swarm.byzantine.security.${swarm}.>`],
  streams: [`security_${swarm}`, `security_critical_${swarm}`],
});

const requests = ({ streams }: StreamAccount, verbs: readonly string[]): readonly string[] =>
  streams.flatMap((stream) => verbs.map((verb) => `$JS.API.STREAM.${verb}.${stream}`));

/** Requests of whoever keeps these streams. */
export const keeping = (account: StreamAccount): readonly string[] => [STREAMS_INFO, ...requests(account, KEEPING)];
/** Requests of whoever looks after them. */
export const tending = (account: StreamAccount): readonly string[] => [
  ...keeping(account),
  ...requests(account, TIDYING),
];

/** A subject of the JetStream API as clients address it in a domain; undefined for any other subject, or without a domain. */
export const inDomain = (subject: string, domain: string | undefined): string | undefined =>
  domain !== undefined && subject.startsWith(API) ? `$JS.${domain}.API.${subject.slice(API.length)}` : undefined;

/** What others may send into such an account, by the names that it has there. */
export const servicesOf = (account: StreamAccount): readonly string[] => [
  ...account.subjects,
  ...requests(account, [...KEEPING, ...TIDYING]),
];
