"""Rewords the sentences that members sign in protocols 2 and 3, for display in errors (Spec 14.3)."""

from __future__ import annotations

import re

# By error code: a pattern for the whole signed text, and the text to display, in which $1 to $9 are the groups.
# messages: written by npm run generate
PLAIN_MESSAGES = {
    "ANSWER_TOO_LARGE": [
        (
            "a transaction reads (\\d+) bytes at most",
            "the transaction reads more than the limit of $1 bytes: read fewer keys in one transaction",
        ),
    ],
    "ARGUMENTS_DIFFER": [
        (
            "ticket (\\d+) is for other arguments or another cost than the vote",
            "the vote's digest or cost_max does not match ticket $1: read the ticket again before you vote",
        ),
        (
            "ticket (\\d+) is for another kind, resource or arguments",
            "the kind, resource or arguments do not match ticket $1: request a new ticket for this action",
        ),
        (
            "ticket (\\d+) may cost (\\d+), not (\\d+)",
            "the cost $3 exceeds the maximum cost of ticket $1, which is $2: request a new ticket for the higher cost",
        ),
    ],
    "CONFLICT": [
        (
            "(.*) is held with (\\d+) permits, not (\\d+)",
            "the current holders of the lock '$1' set 'permits' to $2, but this request sets it to $3: "
            "use the same number as the holders",
        ),
        (
            "(.*) is absent",
            "the key '$1' does not exist, but the request expects it to exist with a specific revision",
        ),
        (
            "(.*) has revision (\\d+)",
            "the key '$1' exists with revision $2, but the request expects another revision or no such "
            "key: read the key again",
        ),
        (
            "the kind (\\S+) has the policy (\\S+)",
            "the ticket kind '$1' already belongs to the policy '$2': remove the kind from that policy first",
        ),
    ],
    "ENVELOPE_FULL": [
        (
            "the requests before it fill the (envelope|batch)",
            "the request was not executed, because earlier requests in the same $1 used up the work "
            "limit: retry the request",
        ),
    ],
    "HALTED": [
        (
            "the (kind|agent) (\\S+) is halted since revision (\\d+)(: .*|)",
            "tickets are halted for the $1 '$2' until an operator resumes them (the halt began at revision $3)$4",
        ),
        (
            "the agent (\\S+) is halted",
            "the agent '$1' is halted, so it may not vote until an operator resumes it",
        ),
        (
            "everything is halted since revision (\\d+)(: .*|)",
            "all tickets are halted until an operator resumes them (the halt began at revision $1)$2",
        ),
    ],
    "HAS_VOTED": [
        (
            "(\\S+) has voted otherwise",
            "the approver '$1' has already cast the opposite vote on this ticket, and a vote cannot be changed",
        ),
    ],
    "INVALID_FIELD": [
        (
            "(\\S+): must be text of one character at least",
            "$1: must not be empty",
        ),
        (
            "(\\S+): must be about one of (.*)",
            "$1: must compare exactly one of these fields: $2",
        ),
        (
            "(\\S+): must be a list that writes each key once",
            "$1: must not write the same key twice",
        ),
        (
            "(\\S+): must be a list that has each (\\S+) once",
            "$1: must not contain the same $2 twice",
        ),
        (
            "prefix: must be outside of ~",
            "prefix: must not start with ~, which is reserved for each client's own keys",
        ),
        (
            "arguments: must be given, or digest in their place",
            "arguments: pass either 'arguments' or 'digest', but not both",
        ),
        (
            "cost: must be (\\d+) at the most",
            "cost: must be at most $1",
        ),
        (
            "name: comes with the scopes kind and agent, and only with them",
            "name: is required if the scope is 'kind' or 'agent', and must be omitted if the scope is 'all'",
        ),
        (
            "resource: is required by the exclusive policy (\\S+)",
            "resource: is required, because the policy '$1' is exclusive (it runs one ticket at a time "
            "for each resource)",
        ),
        (
            "receipt_ms: must be settle_ms at the most",
            "receipt_ms: must not be greater than settle_ms",
        ),
        (
            "rule: must be the weight that has to approve, or one of (.*)",
            "rule: must be a number (the total weight of the approvals that a ticket needs), or one of these words: $1",
        ),
        (
            "rule: must not be more than all approvers weigh",
            "rule: must not exceed the total weight of the approvers",
        ),
        (
            "budget: there is no (\\S+): set it first",
            "budget: the budget '$1' does not exist: create it first",
        ),
        (
            "caps: (\\d+) values of (\\S+) at (\\d+) percent each leave the rest to nobody",
            "caps: voters with the same '$2' tag may have at most $3 percent of the weight, so the "
            "groups cannot add up to 100 percent (number of groups: $1): raise the cap, or add a voter "
            "with a different '$2' tag",
        ),
    ],
    "KEY_REUSED": [
        (
            "the key has ticket (\\d+), for other arguments or another cost",
            "this ticket key already belongs to ticket $1, which has different arguments or a different "
            "cost: for a new action, choose a new ticket key (--once on the command line)",
        ),
    ],
    "LEASE_ENDED": [
        (
            "lease (\\d+) has ended, or never was",
            "lease $1 has expired, was revoked or never existed: create a new lease",
        ),
    ],
    "NO_POLICY": [
        (
            "no policy is for the kind (\\S+)",
            "no policy covers tickets of the kind '$1': check the spelling, or ask an operator to add a policy",
        ),
        (
            "there is no such version of a policy (\\S+)",
            "the policy '$1', or the requested version of it, does not exist",
        ),
    ],
    "NOT_PERMITTED": [
        (
            "it takes an operator's key",
            "this request must be signed with an operator's key",
        ),
        (
            "as: a gateway acts for no key",
            "as: this field is allowed only in a request that a client signs with its own key, but a "
            "member signed this request",
        ),
        (
            "as: the signature does not hold for this client",
            "as: the delegation signature is not valid for the client that signed the request",
        ),
        (
            "lease (\\d+) is another client's",
            "lease $1 belongs to another client: use the signing key that created the lease",
        ),
        (
            "(~.*): below ~ a client has ~<its id>/ alone",
            "the name '$1' is not allowed, because names that start with ~ are reserved: a client may "
            "use only names that start with ~<its client id>/, and must sign the request",
        ),
        (
            "(.*): (a caller without a key|\\S+) is no writer of the namespace '(.*)'",
            "$2 may not write '$1', which is in the namespace '$3': use the signing key of one of the "
            "namespace's writers",
        ),
        (
            "only members call leases expired",
            "only members may report that a lease or a ticket has expired",
        ),
        (
            "(a caller without a key|\\S+) is no (requester|approver|executor) of the policy (\\S+)",
            "$1 is not one of the $2s of the policy '$3': use the signing key of a listed $2, or ask an "
            "operator to change the policy",
        ),
        (
            "a requester has no vote on its own ticket",
            "a requester may not vote on its own ticket: use the signing key of another approver",
        ),
        (
            "only its requester or an operator revokes a ticket",
            "only the ticket's requester or an operator may revoke the ticket",
        ),
        (
            "only its executor or an operator says what came of a ticket",
            "only the ticket's executor or an operator may report the ticket's outcome",
        ),
        (
            "without its requester the approvers of the policy (\\S+) are too few",
            "the requester may not approve its own ticket, and the policy '$1' has too few other "
            "approvers to grant it: request the ticket with another signing key, or ask an operator to "
            "add approvers",
        ),
    ],
    "OVER_BUDGET": [
        (
            "the budget (\\S+) has (\\d+) left, not (\\d+)",
            "the ticket may cost up to $3, but only $2 is left in the budget '$1': ask an operator to "
            "raise the budget's limit",
        ),
        (
            "(\\d+) of (\\S+) are spent or reserved: the limit cannot be less",
            "the limit of the budget '$2' must be at least $1, because that amount is already spent or reserved",
        ),
    ],
    "RESOURCE_BUSY": [
        (
            "ticket (\\d+) has the resource",
            "the resource is in use until ticket $1 ends",
        ),
    ],
    "STATE_FULL": [
        (
            "the limit (bytes|keys|value_bytes|leases|owner_leases) is (\\d+)",
            "the request would exceed the limit '$1', which is $2: stay within the limit, or ask an "
            "operator to raise it",
        ),
        (
            "the limit (\\S+) is (\\d+)",
            "the request would exceed the limit '$1', which is $2 and cannot be raised",
        ),
    ],
    "UNKNOWN_TICKET": [
        (
            "there is no ticket (\\d+), or it has ended long ago",
            "ticket $1 does not exist, or it has ended and is no longer stored",
        ),
    ],
    "WRONG_STATE": [
        (
            "ticket (\\d+) is (\\w+)",
            "ticket $1 is in the state '$2', which does not allow this request",
        ),
        (
            "the time of ticket (\\d+) has passed",
            "the time limit of ticket $1 has passed",
        ),
        (
            "the receipt of ticket (\\d+) lives for (\\d+) ms more",
            "the receipt of ticket $1 is valid for another $2 ms, so the action may still run: settle "
            "the ticket after that time",
        ),
    ],
}
# end of messages


def plain_message(code: str, message: str) -> str:
    """Returns the readable wording of an error message that members signed, or the original if there is none."""
    for signed, plain in PLAIN_MESSAGES.get(code, ()):
        if match := re.fullmatch(signed, message, re.ASCII | re.DOTALL):
            return _filled(plain, match)
    return message


def _filled(plain: str, match: re.Match[str]) -> str:
    return re.sub(r"\$(\d)", lambda group: match[int(group[1])], plain)
