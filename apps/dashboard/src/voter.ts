import {
  actionDigest,
  genesisFromJson,
  portablePrimitives,
  RefusedRequest,
  StateError,
  type Ticket,
  UnreachableError,
} from '@concordat/client/browser-client';
import { AFTER_ALL_EPOCHS, browserEpochStore } from '@concordat/client/proofs';
import { createSignedAccess, sendVote } from '@concordat/client/signed-access';
import { portableClientSigner } from '@concordat/crypto/portable';
import { errorMessage } from '@concordat/protocol';
import { type ask, Refused } from './feed/requests';
import type { ShownAction } from './model/shown-action';

// The page loads this module only if the user has a signing key, or opens large arguments.

type AskServer = typeof ask;
type Link = Parameters<typeof createSignedAccess>[0];

const VOTE_TIMEOUT_MS = 20_000;

/** Creates a client link that sends all requests to this page's server, which forwards votes to a member. */
function linkThrough(askServer: AskServer): Link {
  const answerTo: Link['ask'] = async (endpoint, { after, envelope, nonce, proposal_id: id }, { timeoutMs }) => {
    if (endpoint === 'state.submit') return askServer('submit_page_vote', { envelope: envelope as string }, timeoutMs);
    // The client library fetches the certificate of the decision that contains the vote, and uses it to confirm the
    // current epoch.
    if (endpoint === 'consensus') return askServer('get_page_proposal', { proposal_id: id as string }, timeoutMs);
    if (endpoint === 'cluster.epochs' && nonce === undefined)
      return (await askServer('get_page_trust', { after: after as number })).epochs;
    throw new RangeError(`the live page does not support the request ${endpoint}`);
  };
  return {
    ask: (...question) =>
      answerTo(...question).catch((cause: unknown) => {
        throw cause instanceof Refused
          ? new RefusedRequest(cause.status, cause.code ?? '', cause.message)
          : new UnreachableError("this page's server does not respond", { cause });
      }),
    close: () => Promise.resolve(),
  };
}

const digestOf = ({ kind, resource, arguments: args, salt }: ShownAction): string =>
  actionDigest({ kind, resource, arguments: args, salt });

/**
 * Returns the reason why the user must not vote on the displayed action, or undefined if it matches the ticket's
 * digest.
 */
export function problemWith(action: ShownAction, digest: string): string | undefined {
  if (action.arguments === undefined) return 'The arguments are not valid JSON.';
  try {
    return digestOf(action) === digest
      ? undefined
      : "This is not the requested action: it does not match the ticket's digest.";
  } catch (thrown) {
    if (thrown instanceof StateError) return `${thrown.message}.`;
    throw thrown;
  }
}

/**
 * Returns the ticket fields that a vote signs. Members reject the vote if the server displayed anything other than the
 * real ticket.
 */
export const covered = (action: ShownAction): Pick<Ticket, 'id' | 'digest' | 'cost_max'> => ({
  id: action.id,
  digest: digestOf(action),
  cost_max: action.costMax,
});

/** Returns the message for a vote that failed or whose outcome is unknown. */
export function failureText(thrown: unknown): string {
  const isUnknown = thrown instanceof StateError && thrown.code === 'UNKNOWN_OUTCOME';
  const failure = isUnknown ? thrown.cause : thrown;
  if (failure instanceof RefusedRequest && failure.code === 'FORBIDDEN')
    return 'Your vote was not counted: it needs an access token with the proposer role. Open this page in a new tab and enter one, or use concordat ticket vote.';
  if (isUnknown)
    return `Members have not confirmed your vote. You can safely send it again: it counts only once. (${errorMessage(failure)})`;
  return `Your vote was not counted: ${errorMessage(thrown)}.`;
}

/** Votes with the key that is stored in this browser. */
export interface Voter {
  /** The client id by which policies refer to this key. */
  readonly id: string;
  readonly faultOf: typeof problemWith;
  readonly failureText: typeof failureText;
  /** Votes, and resolves with the updated ticket, attested by f + 1 members. */
  vote(action: ShownAction, approve: boolean, reason: string): Promise<Ticket>;
}

/** Creates a Voter. Rejects if the server does not respond, or if the swarm does not use Ed25519. */
export async function openVoter(askServer: AskServer, seed: Uint8Array): Promise<Voter> {
  const genesis = genesisFromJson((await askServer('get_page_trust', { after: AFTER_ALL_EPOCHS })).genesis);
  const { signatureScheme: scheme } = genesis.table;
  if (scheme !== 'ed25519')
    throw new RangeError(`this swarm uses ${scheme} signatures, but the browser supports only Ed25519`);
  const trust = {
    ...{ genesis, primitives: portablePrimitives(scheme), signer: portableClientSigner(genesis, seed) },
    // All tabs share the same signing key, so each tab signs with a temporary session key to avoid nonce collisions.
    ...{ createSession: () => portableClientSigner(genesis), isKeyShared: true },
    epochStore: browserEpochStore,
  };
  // A whole SwarmClient would add ballots, proposals and all calls for tickets to the bundle.
  const { channel } = createSignedAccess(linkThrough(askServer), trust, new AbortController().signal).stateParts;
  return {
    id: channel.id ?? '',
    faultOf: problemWith,
    failureText,
    vote: (action, approve, reason) =>
      sendVote(channel, covered(action), approve, { reason, timeoutMs: VOTE_TIMEOUT_MS }),
  };
}
