import { patch, test } from './build.mjs';

/** @param {string} name @param {string} rule @param {[string, string, string]} change @param {[spec: string, title?: string]} killer */
const mutant = (name, rule, [file, find, replace], [spec, title]) => ({
  name,
  section: '13',
  rule,
  patches: [patch(file, find, replace)],
  killers: [test(spec, title)],
});

const SIGNED_WRITE = 'client/swarm/signed-write';
const OUTCOME = 'client/swarm/write-outcome';
const BAD_MEMBER = 'client/swarm/bad-member';

/** Mutants of the rules for how a client reports a failed write, and how it handles responses from a faulty member. */
export const WRITE_OUTCOMES = [
  mutant(
    'unsigned-write-copied',
    'A client without a genesis sends no copy of a write to a second member.',
    ['client/state/unsigned-channel', "isRead(request) || op === 'renew' ? UNVERIFIED : undefined", 'UNVERIFIED'],
    ['client/swarm/links/races', 'sends each unsigned write to one member, and still leaves the slow member'],
  ),
  mutant(
    'refusal-hides-open-copy',
    'A client does not report a rejection while a copy of the write may succeed.',
    [SIGNED_WRITE, 'this.openCopies > 0 &&', 'false &&'],
    ['client/swarm/links/races', 'reports an unknown outcome if members refuse a write whose copy is unanswered'],
  ),
  mutant(
    'proposal-refused-by-one',
    'A client reports a signed proposal as rejected only if f + 1 members reject it.',
    [SIGNED_WRITE, '?? 0) > this.f', '?? 0) > 0'],
    [OUTCOME],
  ),
  mutant(
    'refusal-hides-lost-answer',
    'A client does not report a rejection if an earlier attempt may have succeeded.',
    [SIGNED_WRITE, ' && !this.mayBeAccepted', ''],
    [OUTCOME],
  ),
  mutant(
    'signed-write-turned-away',
    'Once a signed shared-state write has reached a member, only a signed result proves that it failed.',
    ['client/state/signed-channel', 'thrown instanceof NotSentError', 'thrown instanceof RefusedRequest'],
    [
      'client/state/signed-channel',
      "fails a write with UNKNOWN_OUTCOME, quoting the members' reason, if all members reject it with unsigned (unverifiable) errors",
    ],
  ),
  mutant(
    'one-denial-ends-retries',
    "One member's claim of a revocation does not end the retries of a write for a lock or an approval.",
    ['client/swarm/links/access-refusals', 'Math.min(this.size, this.f + 1)', '1'],
    [
      'client/swarm/links/create-http-link',
      'keeps retrying locks and approvals if only one of the refusing members reports a revocation',
    ],
  ),
  mutant(
    'revoked-client-retries',
    'A call that waits for a lock or an approval ends when members report that its client is revoked.',
    ['client/swarm/links/access-refusals', "['ACCESS_ENDED', 'FORBIDDEN']", "['FORBIDDEN']"],
    [
      'client/swarm/links/create-http-link',
      'ends the retries of locks and approvals after f + 1 members report a revocation, but not after one',
    ],
  ),
  mutant(
    'proxy-error-is-refusal',
    "An HTTP error without a member's error code is not treated as a rejection.",
    [OUTCOME, "thrown.code !== '' &&", ''],
    [OUTCOME],
  ),
  mutant(
    'lost-connection-never-left',
    'Only a failure before the connection was established proves that a request was not sent.',
    ['client/swarm/links/fetch-failure', "syscall === 'connect' ||", 'syscall !== undefined ||'],
    [OUTCOME],
  ),
  mutant(
    'client-follows-redirect',
    'A client does not follow HTTP redirects.',
    ['client/swarm/links/http-exchange', "redirect: 'manual' as const, ", ''],
    ['client/swarm/links/http-link'],
  ),
  mutant(
    'answer-without-limit',
    'A client stops reading a response that is too large.',
    ['client/swarm/links/answer-body', ' && bytes <= ANSWER_BYTES_MAX', ''],
    [BAD_MEMBER, 'tries the next member when one sends a gzip bomb'],
  ),
];
