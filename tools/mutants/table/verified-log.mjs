import { patch, test } from './build.mjs';

const LOG = 'client/swarm/verified-log';

/** @param {string} name @param {string} rule @param {[string, string, string]} change @param {string} [spec] */
const mutant = (name, rule, [file, find, replace], spec = LOG) => ({
  name,
  section: '14.7',
  rule,
  patches: [patch(file, find, replace)],
  killers: [test(spec)],
});

/** Mutants of the rules by which a client verifies the log. */
export const VERIFIED_LOG = [
  mutant('watch-believes-batches', 'A watch yields only batches that f + 1 members have signed.', [
    LOG,
    'await unlessAborted(checking, options.signal);',
    'checking.catch(() => undefined);',
  ]),
  mutant('watch-starts-at-highest', 'A watch starts at the median of the signed positions.', [
    LOG,
    'a - b)[f]',
    'a - b)[2 * f]',
  ]),
  mutant('bounds-of-too-few', 'The bounds of the log need the signatures of 2f + 1 members.', [
    LOG,
    'new Set(signers).size <= 2 * f',
    'new Set(signers).size <= f',
  ]),
  mutant('believes-decisions-gone', 'A watch reports DECISIONS_GONE only if signed bounds show it.', [
    LOG,
    'if (after + 1 < oldest)',
    'if (!mayBeFuture)',
  ]),
  mutant('believes-future-cursor', 'A watch reports FUTURE_CURSOR only if signed bounds show it.', [
    LOG,
    ' || after <= executed',
    '',
  ]),
  mutant('events-believe-socket', "A verifying client drops the decisions of a member's socket.", [
    'client/swarm/following',
    '!acceptsDecisions && isAboutDecisions(frame)',
    'false',
  ]),
  mutant('certificate-proves-outcome', 'A lookup returns a decision only if f + 1 members sign its outcome.', [
    LOG,
    " && each.status === 'decided'",
    '',
  ]),
  mutant('lookup-believes-failure', 'A lookup accepts the failure of a proposal only from f + 1 members.', [
    'client/swarm/confirmed-lookup',
    'agreeing.length > f',
    'true',
  ]),
  mutant('at-least-reads-any', 'A read with `atLeast` is verified.', [
    'client/state/swarm-state',
    "read ?? 'latest'",
    "read ?? (atLeast === undefined ? 'latest' : 'any')",
  ]),
  mutant(
    'signs-history-with-gap',
    'A member signs no page of the history that spans decisions which it lacks.',
    ['node/api/past-decisions', 'record?.sequence !== before - 1', 'record === undefined'],
    'node/api/attested-log',
  ),
  mutant(
    'signs-partial-range',
    'A member signs a range of batches only if it has all of them.',
    ['node/api/decisions-api', 'batches.length === through - after', 'true'],
    'node/api/attested-log',
  ),
];
