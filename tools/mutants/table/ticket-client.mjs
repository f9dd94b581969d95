import { patch, test } from './build.mjs';

/** Mutants of receipts, `withTicket` and ticket stores. Unit tests must detect these mutants. */
export const TICKET_CLIENT = [
  {
    name: 'receipt-by-f-signatures',
    section: '15',
    rule: 'A receipt with only f signatures is invalid.',
    patches: [
      patch(
        'client/tickets/ticket-receipt',
        "isAttested({ committee, verify }, bytes, fields.get('attestations'))",
        "isAttested({ committee: Object.assign(Object.create(committee), { hasHonest: (all) => all.length > 0 }), verify }, bytes, fields.get('attestations'))",
      ),
    ],
    killers: [test('client/tickets/ticket-receipt')],
  },
  {
    name: 'receipt-by-one-member-twice',
    section: '15',
    rule: 'Two signatures of the same member count once in a receipt.',
    patches: [
      patch(
        'shared-state/attestation',
        'committee.hasHonest(attestations.flatMap((attestation) => attesterOf(basis, bytes, attestation) ?? []))',
        'attestations.flatMap((attestation) => attesterOf(basis, bytes, attestation) ?? []).length > committee.f',
      ),
    ],
    killers: [test('client/tickets/ticket-receipt')],
  },
  {
    name: 'receipt-of-other-swarm',
    section: '15',
    rule: 'A receipt is valid only in its own swarm.',
    patches: [patch('shared-state/attestation', '.digest(swarmId)', '')],
    killers: [test('client/tickets/ticket-receipt')],
  },
  {
    name: 'receipt-signed-for-past-state',
    section: '15',
    rule: 'A member signs a receipt only for the current state of the ticket.',
    patches: [patch('node/api/attested-api', 'ticket?.revision === question.revision', 'ticket !== undefined')],
    killers: [test('node/api/tickets', "is signed by a member only for the ticket's current revision")],
  },
  {
    name: 'leave-by-old-epoch',
    section: '15',
    rule: 'A receipt from an epoch that has ended is not a valid grant.',
    patches: [patch('client/tickets/ticket-receipt', 'proven.epoch === epochs.newest.epoch', 'true')],
    killers: [test('client/tickets/ticket-receipt')],
  },
  {
    name: 'leave-without-start',
    section: '15',
    rule: 'A receipt is a valid grant only if its ticket is started.',
    patches: [patch('client/tickets/ticket-receipt', "ticket.state !== 'started'", 'false')],
    killers: [test('client/tickets/ticket-receipt')],
  },
  {
    name: 'leave-for-other-executor',
    section: '15',
    rule: "A grant is valid only for the ticket's executor.",
    patches: [patch('client/tickets/ticket-receipt', 'ticket.executor !== executor', 'false')],
    killers: [test('client/tickets/ticket-receipt')],
  },
  {
    name: 'leave-for-other-arguments',
    section: '15',
    rule: "A grant is valid only for the ticket's arguments.",
    patches: [patch('client/tickets/ticket-receipt', ' || ticket.digest !== digest', '')],
    killers: [test('client/tickets/ticket-receipt')],
  },
  {
    name: 'leave-by-laxer-kind',
    section: '15',
    rule: "A grant is valid only for the ticket's kind.",
    patches: [patch('client/tickets/ticket-receipt', 'ticket.kind !== kind || ', '')],
    killers: [test('client/tickets/ticket-receipt')],
  },
  {
    name: 'leave-without-clock-error',
    section: '15',
    rule: 'A verifier shortens the lifetime of a receipt by the possible error of its clock.',
    patches: [patch('client/tickets/ticket-receipt', 'nowMs + clockErrorMs <', 'nowMs <')],
    killers: [test('client/tickets/ticket-receipt')],
  },
  {
    name: 'receipt-unchecked',
    section: '15',
    rule: 'A client rejects an invalid receipt.',
    patches: [
      patch('client/tickets/fetch-receipt', 'if (parts.checks === undefined) return;', 'if (receipt !== null) return;'),
    ],
    killers: [test('client/tickets/swarm-tickets')],
  },
  {
    name: 'receipt-of-earlier-state',
    section: '15',
    rule: 'A client rejects a receipt that is older than the ticket state that the client already knows.',
    patches: [patch('client/tickets/fetch-receipt', ' || verdict.ticket.revision < revision', '')],
    killers: [test('client/tickets/swarm-tickets')],
  },
  {
    name: 'receipt-of-other-ticket',
    section: '15',
    rule: 'A client rejects a receipt for a different ticket.',
    patches: [patch('client/tickets/fetch-receipt', ' || verdict.ticket.id !== id', '')],
    killers: [test('client/tickets/swarm-tickets')],
  },
  {
    name: 'receipt-refusal-believed',
    section: '15',
    rule: "A client does not trust one member's refusal to give a receipt.",
    patches: [
      patch('client/tickets/fetch-receipt', 'if (parts.checks === undefined) throw refusal;', 'throw refusal;'),
    ],
    killers: [test('client/tickets/swarm-tickets')],
  },
  {
    name: 'file-store-runs-twice',
    section: '15',
    rule: 'The file store runs a ticket at most once.',
    patches: [
      patch(
        'client/tickets/file-store',
        'if (!(await makeFileAsync(this.begun, `${marker.name}\\n`))) return undefined;',
        '',
      ),
    ],
    killers: [test('client/tickets/ticket-store')],
  },
  {
    name: 'file-store-emptied',
    section: '15',
    rule: 'The file store detects that its directory was emptied, and runs nothing in it.',
    patches: [patch('client/tickets/file-store', '(await readTrimmed(idFile)) !== id', 'false')],
    killers: [test('client/tickets/ticket-store')],
  },
  {
    name: 'file-store-ignores-fence',
    section: '15',
    rule: 'The file store rejects a ticket whose fence is below the highest fence of the resource.',
    patches: [patch('client/tickets/file-store', 'seen.some((each) => each > value)', 'false')],
    killers: [test('client/tickets/ticket-store')],
  },
  {
    name: 'table-store-runs-twice',
    section: '15',
    rule: 'The transaction store runs a ticket at most once.',
    patches: [patch('client/tickets/transaction-store', '(await this.read(transaction)) ?? this.run(', 'this.run(')],
    killers: [test('client/tickets/ticket-store')],
  },
  {
    name: 'table-store-misreads',
    section: '15',
    rule: 'The transaction store does not treat a value of the wrong type as an absent row.',
    patches: [
      patch(
        'client/tickets/transaction-store',
        "if (found === undefined || typeof found === 'string') return found;",
        "return typeof found === 'string' ? found : undefined;",
      ),
    ],
    killers: [test('client/tickets/ticket-store')],
  },
  {
    name: 'table-store-ignores-fence',
    section: '15',
    rule: 'The transaction store rejects a ticket whose fence is below the highest fence of the resource.',
    patches: [
      patch(
        'client/tickets/transaction-store',
        '(await this.refusal(transaction)) ?? (await effect())',
        'await effect()',
      ),
    ],
    killers: [test('client/tickets/ticket-store')],
  },
  {
    name: 'guarded-without-fence',
    section: '15',
    rule: 'An executor that was paused does not act after a later ticket has run on the same resource.',
    patches: [patch('client/tickets/store-access', '...(exclusive && {', '...(false && {')],
    killers: [
      test(
        'client/tickets/with-ticket',
        'does not run the action if, while the call was stalled, a newer ticket used the same exclusive resource',
      ),
    ],
  },
  {
    name: 'guarded-after-expiry',
    section: '15',
    rule: 'An executor that was paused does not act on an expired receipt.',
    patches: [patch('client/tickets/with-ticket', 'if (reason !== undefined) return noEffect(reason);', '')],
    killers: [
      test('client/tickets/with-ticket', 'skips the action if the signed approval expires while the call is stalled'),
    ],
  },
  {
    name: 'guarded-by-slow-clock',
    section: '15',
    rule: "A receipt expires in time even if the executor's clock is behind.",
    patches: [
      patch(
        'client/tickets/with-ticket',
        'Math.max(Date.now(), (ticket.started_at ?? 0) + ageMs(askedAt))',
        'Date.now()',
      ),
    ],
    killers: [
      test(
        'client/tickets/with-ticket',
        "does not run the action after its approval has expired, even if the local clock is behind the cluster's clock",
      ),
    ],
  },
  {
    name: 'guarded-gives-up-unbarred',
    section: '15',
    rule: 'An executor reports `no_effect` only after its store has permanently blocked the ticket from running.',
    patches: [
      patch(
        'client/tickets/with-ticket',
        'await this.keep(own, noEffect((thrown as StateError).message))',
        "noEffect('')",
      ),
    ],
    killers: [
      test(
        'client/tickets/with-ticket',
        'does not run the action if, while the call was stalled, its ticket was closed because of an emergency stop',
      ),
    ],
  },
  {
    name: 'guarded-speaks-for-other-store',
    section: '15',
    rule: 'An executor does not report an outcome for a ticket that was started with another store.',
    patches: [patch('client/tickets/with-ticket', 'if (own.store !== start.store) throw thrown;', '')],
    killers: [
      test(
        'client/tickets/with-ticket',
        'fails if another call is already executing the same ticket with a different result store',
      ),
    ],
  },
  {
    name: 'guarded-result-for-other-arguments',
    section: '15',
    rule: "A ticket's stored result is not returned for a call with different arguments.",
    patches: [
      patch('client/tickets/with-ticket', 'own.kind !== start.kind || own.digest !== actionDigest(start)', 'false'),
    ],
    killers: [
      test(
        'client/tickets/with-ticket',
        'returns the stored result to a client that lost permission to execute, but only for the same arguments',
      ),
    ],
  },
  {
    name: 'guarded-guesses-after-error',
    section: '15',
    rule: 'An executor does not assume `no_effect` when the effect throws an error.',
    patches: [
      patch(
        'client/tickets/with-ticket',
        "own === undefined ? 'begun' : withoutResult",
        "own === undefined ? noEffect('') : withoutResult",
      ),
    ],
    killers: [
      test(
        'client/tickets/with-ticket',
        "records an unexpected error as an unknown outcome without the error's message, and does not repeat the action",
      ),
    ],
  },
  {
    name: 'guarded-commits-half',
    section: '15',
    rule: 'A transactional store rolls back an effect that throws an error.',
    patches: [patch('client/tickets/with-ticket', 'config.store.rollsBack || !(', '!(')],
    killers: [test('client/tickets/with-ticket', 'rolls back an action that throws (case 1)')],
  },
];
