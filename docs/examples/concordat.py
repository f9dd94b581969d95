#!/usr/bin/env python3
"""A client for agents in Python: proposes, checks what was decided, and watches.

    from concordat import Swarm
    swarm = Swarm("http://127.0.0.1:8002", genesis=json.load(open(".concordat/local/genesis.json")))
    print(swarm.decide({"action": "scale", "replicas": 7})["decided_value"])
    for batch in swarm.watch(after=0): ...

Standard library only, and `verify_decision.py` beside it; `events` takes the package `websockets`. As a command:

    python3 concordat.py SERVER GENESIS VALUE
"""
import base64, collections, decimal, hashlib, http.client, itertools, json, math, os, re, sys, time
import urllib.error, urllib.parse, urllib.request, weakref

import verify_decision as proofs

CATEGORIES = ["general", "model_update", "strategy_change", "resource_allocation", "safety_critical", "configuration"]
PRIORITIES = ["low", "normal", "high", "critical"]

# How a call goes over HTTP. `query`: fields of a POST that stand in its query.
Route = collections.namedtuple("Route", "http query idempotent waits", defaults=((), False, False))
# operations: written by npm run generate
OPERATIONS = {
    "propose": Route("POST /api/v1/propose", query=["wait"], waits=True),
    "submit_envelope": Route("POST /api/v1/submit", query=["wait", "certificate"], idempotent=True, waits=True),
    "get_proposal": Route("GET /api/v1/consensus/{proposal_id}"),
    "explain_proposal": Route("GET /api/v1/why"),
    "get_history": Route("GET /api/v1/history"),
    "follow_decisions": Route("GET /api/v1/decisions", waits=True),
    "get_health": Route("GET /api/v1/health"),
    "get_cluster_status": Route("GET /api/v1/cluster/status"),
    "get_certified_state": Route("GET /api/v1/cluster/certified"),
    "relay_vote": Route("POST /api/v1/vote", idempotent=True),
    "list_epochs": Route("GET /api/v1/cluster/epochs"),
    "add_member": Route("POST /api/v1/cluster/join", query=["wait", "timeout_ms"], waits=True),
    "remove_member": Route("POST /api/v1/cluster/leave", query=["wait", "timeout_ms"], waits=True),
    "rotate_member_key": Route("POST /api/v1/cluster/rotate", query=["wait", "timeout_ms"], waits=True),
    "isolate_member": Route("POST /api/v1/cluster/isolate", query=["wait", "timeout_ms"], waits=True),
    "release_member": Route("POST /api/v1/cluster/release", query=["wait", "timeout_ms"], waits=True),
    "upgrade_member": Route("POST /api/v1/cluster/upgrade", query=["wait", "timeout_ms"], waits=True),
    "update_reputation": Route("POST /api/v1/reputation/update", query=["wait", "timeout_ms"], waits=True),
    "command_member": Route("POST /api/v1/control"),
    "get_swarm_key": Route("GET /api/v1/cluster/key"),
    "get_public_shares": Route("GET /api/v1/cluster/shares"),
    "get_checkpoint": Route("GET /api/v1/cluster/checkpoint"),
    "get_compact_certificate": Route("GET /api/v1/consensus/{proposal_id}/certificate"),
    "list_ballots": Route("GET /api/v1/ballots"),
    "open_ballot": Route("POST /api/v1/ballots", waits=True),
    "get_ballot": Route("GET /api/v1/ballots/{ballot}", waits=True),
    "cast_vote": Route("POST /api/v1/ballots/{ballot}/votes", idempotent=True, waits=True),
    "get_ballot_record": Route("GET /api/v1/ballots/{ballot}/record", waits=True),
    "list_evidence": Route("GET /api/v1/evidence"),
    "get_evidence": Route("GET /api/v1/evidence/{id}"),
    "ask_validator": Route("POST /api/v1/validate/{kind}", idempotent=True, waits=True),
    "get_validator_status": Route("GET /api/v1/validate"),
    "validate_message": Route("POST /api/v1/validate/message", idempotent=True, waits=True),
    "validate_certificate": Route("POST /api/v1/validate/certificate", idempotent=True, waits=True),
    "validate_evidence": Route("POST /api/v1/validate/evidence", idempotent=True, waits=True),
    "validate_ballot": Route("POST /api/v1/validate/ballot", idempotent=True, waits=True),
    "validate_partial_signature": Route("POST /api/v1/validate/threshold-share", idempotent=True, waits=True),
    "list_batch_certificates": Route("GET /api/v1/cluster/decisions"),
    "list_log_heads": Route("GET /api/v1/cluster/log-heads"),
    "witness_log_head": Route("POST /api/v1/cluster/log-heads", waits=True),
    "get_log_status": Route("GET /api/v1/log/status"),
    "list_log_entries": Route("GET /api/v1/log/entries"),
    "export_log": Route("GET /api/v1/log/export"),
    "prove_log_entry": Route("GET /api/v1/log/prove"),
    "prove_log_consistency": Route("GET /api/v1/log/consistency"),
    "verify_log": Route("GET /api/v1/log/verify", waits=True),
    "list_threats": Route("GET /api/v1/threats"),
    "get_monitor_status": Route("GET /api/v1/threats/status"),
    "get_security_status": Route("GET /api/v1/protection"),
    "list_security_events": Route("GET /api/v1/protection/events"),
    "override_protection": Route("POST /api/v1/override", waits=True),
    "run_demo": Route("GET /api/v1/demo/multi-agent", waits=True),
    "get_guard_health": Route("GET /health"),
    "get_liveness": Route("GET /livez"),
    "get_readiness": Route("GET /readyz"),
    "get_openapi": Route("GET /api/docs/openapi.json"),
}
# end of operations


class SwarmError(Exception):
    """A member's refusal: `status` of HTTP, `code` for programs. Status 0: nobody answered."""

    def __init__(self, status, code, message):
        super().__init__(f"{code}: {message}")
        self.status, self.code = status, code

    @property
    def passes(self):
        """Whether it may go over by itself."""
        return self.status in (0, 429, 502, 503, 504)


def address(text):
    """A member's address as questions are put behind it. `127.0.0.1:8002` and a slash at the end are understood; else raises a ValueError."""
    given = text.strip()
    url = urllib.parse.urlsplit(given if "://" in given else f"http://{given}")
    if url.scheme not in ("http", "https") or not url.hostname or re.search(r"[\s@]", url.netloc) or url.port == 0:
        raise ValueError("a server is an address such as http://127.0.0.1:8002; a token goes into `token`")
    return f"{url.scheme}://{url.netloc}{url.path.rstrip('/')}"


def is_local(server):
    """Whether it is on this machine: a proxy would look for it on its own."""
    return re.fullmatch(r"(.+\.)?localhost|127\.\d+\.\d+\.\d+|::1", urllib.parse.urlsplit(server).hostname) is not None


def bare_token(text):
    """A token without the line break that files end with. Raises a ValueError for what can be none, which does not repeat it."""
    token = (text or "").strip()
    if re.search(r"\s", token):
        raise ValueError("a token has no white space inside")
    return token


def bearer_protocol(token):
    """The subprotocol that carries a token (specification 13.3). Its name cannot have every sign that a token may have."""
    if re.fullmatch(r"[\w!#$%&'*+.^`|~-]+", token, re.ASCII):
        return f"concordat.bearer.{token}"
    return "concordat.bearer64." + base64.urlsafe_b64encode(token.encode()).decode().rstrip("=")


class Key:
    """An Ed25519 key (RFC 8032), which signs what its owner proposes."""

    def __init__(self, seed=None):
        digest = hashlib.sha512(seed or os.urandom(32)).digest()
        self.scalar = int.from_bytes(digest[:32], "little") & (1 << 254) - 8 | 1 << 254
        self.prefix = digest[32:]
        self.public = proofs.encode(proofs.times(self.scalar, proofs.BASE))

    def sign(self, message):
        nonce = self._hash(self.prefix, message)
        point = proofs.encode(proofs.times(nonce, proofs.BASE))
        scalar = (nonce + self._hash(point, self.public, message) * self.scalar) % proofs.L
        return point + scalar.to_bytes(32, "little")

    @staticmethod
    def _hash(*parts):
        return int.from_bytes(hashlib.sha512(b"".join(parts)).digest(), "little") % proofs.L


# Values as they were proposed -------------------------------------------------------------------------------------------


class JsonText(str):
    """JSON text that is proposed as it is written: JsonText('{"price": 1.10}')."""


def written(value):
    """The text of a value that is to be proposed."""
    if isinstance(value, JsonText):
        parse(value)
        return value.strip(" \t\n\r")
    text = json.dumps(value, ensure_ascii=False, allow_nan=False)
    return re.sub("[\ud800-\udfff]", lambda half: f"\\u{ord(half[0]):04x}", text)


def whole(digits):
    """Python refuses to read a number of some thousand digits."""
    return int(digits) if len(digits) < 4300 else float(digits)


def refuse(word):
    raise ValueError(f"{word} is no JSON")


def parse(text):
    """A JSON text's value, and whether it says all that the text does: repeated keys and needless digits are lost."""
    exact = [True]

    def members(pairs):
        exact.append(len(dict(pairs)) == len(pairs))
        return dict(pairs)

    def fraction(digits):
        value = float(digits)
        is_zero = not re.search("[1-9]", re.split("[eE]", digits)[0])
        exact.append(is_zero or value != 0 and math.isfinite(value) and decimal.Decimal(repr(value)) == decimal.Decimal(digits))
        return value

    def integer(digits):
        exact.append(len(digits) < 4300)
        return whole(digits)

    hooks = {"object_pairs_hook": members, "parse_float": fraction, "parse_int": integer, "parse_constant": refuse}
    return json.loads(text, **hooks), all(exact)


def opened(data):
    """A value's bytes: what Python makes of them, their text, and whether the text says more. The text of what is no JSON is None."""
    try:
        text = data.decode("utf-8")
        depth = deepest = 0
        for bracket in re.findall(r"[\[\]{}]", re.sub(r'"(?:[^"\\]|\\.)*"?', "", text, flags=re.S)):
            depth += 1 if bracket in "[{" else -1
            deepest = max(deepest, depth)
        if deepest > 64:
            refuse("what is nested so deeply")
        value, exact = parse(text)
        return value, text, exact
    except ValueError:
        return {"$base64url": base64.urlsafe_b64encode(data).decode().rstrip("=")}, None, True


DECODER = json.JSONDecoder(parse_int=whole)
BATCH = {"decisions": {"value": None}}
# Where answers and events have values that somebody proposed.
PLACES = {"decided_value": None, **BATCH, "batches": BATCH, "recent_decisions": {"decided_value": None}}
space = lambda text, at: re.compile(r"[ \t\n\r]*").match(text, at).end()


def keep_texts(text, at, value, places):
    """Puts its own text beside each value that somebody proposed, and returns where the value at `at` ends."""
    is_list, index, at = text[at] == "[", 0, space(text, at + 1)
    while text[at] not in "]}":
        below, inner = places, value[index] if is_list and index < len(value) else None
        if not is_list:
            key, at = json.decoder.scanstring(text, at + 1)
            at = space(text, space(text, at) + 1)
            below, inner = places.get(key, ()), value.get(key)
        if isinstance(below, dict) and isinstance(inner, (dict, list)) and text[at] in "[{":
            end = keep_texts(text, at, inner, below)
        else:
            end = DECODER.raw_decode(text, at)[1]
        if below is None:
            is_json = "value_encoding" not in value
            value[key], exact = parse(text[at:end])
            value["value_text"], value["value_is_exact"] = (text[at:end], exact) if is_json else (None, True)
        index, at = index + 1, space(text, end)
        at = space(text, at + 1) if text[at] == "," else at
    return at + 1


def read_told(data):
    """What a member answers or tells. Beside each value that somebody proposed stand `value_text` and `value_is_exact`."""
    text = data if isinstance(data, str) else data.decode("utf-8")
    value, at = DECODER.decode(text), space(text, 0)
    if isinstance(value, dict):
        keep_texts(text, at, value, PLACES)
    return value


def http_call(route, fields):
    """The path with its query, and of a POST the body. Raises a SwarmError for a field of the path that is missing."""
    method, template = route.http.split()
    left = {"from" if key == "from_" else key: value for key, value in fields.items() if value is not None or key == "value"}

    def take(key):
        value = left.pop(key, "")
        return urllib.parse.quote(json.dumps(value) if isinstance(value, bool) else str(value), safe="")

    def part(match):
        text = take(match[1])
        if text in ("", ".", ".."):  # These would make it the address of another operation.
            raise SwarmError(400, "INVALID_FIELD", f"{match[1]} cannot be '{text}'" if text else f"{match[1]} is required")
        return text

    path = re.sub(r"\{(\w+)\}", part, template)
    query = "&".join(f"{urllib.parse.quote(key)}={take(key)}" for key in list(left) if method == "GET" or key in route.query)
    body = "{" + ", ".join(f"{json.dumps(key)}: {written(value)}" for key, value in left.items()) + "}"
    return f"{path}?{query}" if query else path, body.encode() if method == "POST" else None


# Those of this process: one that is forked off begins each of them anew.
SWARMS = weakref.WeakSet()
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=lambda: [swarm._begin() for swarm in SWARMS])


class Swarm:
    """A swarm as one of its agents sees it.

    With `genesis`, the parsed genesis.json from a source that you trust, certificates are checked, and proposals are signed with `key`: an
    answer that is lost is asked for again with the same signed request, which is decided once or not at all. Without it, members sign for
    you, and nothing is checked.

    A process that is forked off signs with a key of its own, unless you gave one: of two processes with the same key, the members refuse one.
    """

    def __init__(self, *servers, genesis=None, key=None, token=None):
        self.servers = [address(server) for server in servers or ["http://127.0.0.1:8002"]]
        self.genesis, self.token = genesis, bare_token(token)
        self._given_key = key
        self._begin()
        SWARMS.add(self)

    def _begin(self):
        self.key = self._given_key or (Key() if self.genesis else None)
        # A key that is used again begins above all the numbers that it used. Threads never draw the same one.
        self._numbers = itertools.count(time.time_ns() // 1000 + 1)

    def _next_server(self):
        # In one step: another thread may be asking the first one.
        self.servers = self.servers[1:] + self.servers[:1]

    def call(self, name, /, *, timeout=None, headers=None, **fields):
        """Calls one of OPERATIONS by its name: `call("get_history", limit=5)`. Nothing of the answer is checked.

        A field that is None is left out, but for a proposal's value. `from_` stands for `from`. Raises a SwarmError, and a ValueError for what
        cannot be sent."""
        if name not in OPERATIONS:
            raise ValueError(f"there is no operation {name} over HTTP")
        route = OPERATIONS[name]
        path, body = http_call(route, fields)
        if timeout is None:
            asked = fields.get("timeout_ms", fields.get("wait_ms"))
            timeout = 5 + (0 if not route.waits else min(max(asked, 0), 60000) / 1000 if type(asked) is int else 30)
        return self._ask(path, body, timeout, body is not None and not route.idempotent, headers)

    def ask(self, path, body=None, timeout=5):
        """What a member answers at a path below /api/v1. Raises a SwarmError."""
        return self._ask(f"/api/v1/{path}", body, timeout, body is not None and path.split("?")[0] in ("propose", "ballots"))

    def _ask(self, path, body, timeout, once, headers=None):
        """The next member is asked where one cannot help; `once`: only if the first has taken nothing."""
        failure = None
        for _ in self.servers:
            try:
                return self._send(self.servers[0], path, body, timeout, headers)
            except SwarmError as refused:
                if not refused.passes or refused.status == 429:
                    raise
                failure = refused
            self._next_server()
            # Two members that take the same proposal decide it twice.
            if once and failure.code not in ("REFUSED_CONNECTION", "NO_QUORUM", "NOT_A_MEMBER", "LEAVING"):
                break
        raise failure

    def propose(self, value, timeout=30, **fields):
        """Hands a value in and returns its proposal id. `fields`: category, priority, metadata."""
        if self.key is None:
            return self.call("propose", timeout=5, **self._proposal(value, timeout, fields))["proposal_id"]
        return self._hand_in(value, timeout, fields, False)

    def decide(self, value, timeout=30, **fields):
        """Hands a value in and waits: the answer of `decision`. Raises a SwarmError when it comes to nothing."""
        if self.key is None:
            return self._checked(self.call("propose", timeout=timeout + 3, wait=True, **self._proposal(value, timeout, fields)))
        proposal, deadline = self._hand_in(value, timeout, fields, True), time.monotonic() + 5
        while True:
            try:
                return self.decision(proposal)
            except SwarmError as behind:  # Another member may be about to execute it.
                if behind.code not in ("ACTIVE", "UNKNOWN_PROPOSAL") and not behind.passes or time.monotonic() > deadline:
                    raise
            time.sleep(0.02)

    def decision(self, proposal_id):
        """What was decided under a proposal id: `decided_value`, `certificate` and more. Raises a SwarmError when nothing is.

        `value_text` is the value as it was proposed, to the last character; `value_is_exact` is False where that says more than
        `decided_value` can. `value_text` is None for a value that is no JSON, whose bytes `decided_value` has as {"$base64url": ...}.
        """
        answer = self.call("get_proposal", proposal_id=proposal_id)
        # A member may answer with another proposal, whose certificate holds.
        proofs.must(answer["proposal_id"] == proposal_id, f"the answer is about {answer['proposal_id']}")
        return self._checked(answer)

    def watch(self, after=None):
        """Every executed batch behind a cursor, in order, without end; by default from now on. Goes on when a member fails."""
        cursor = self.call("follow_decisions", after=2**53 - 1, timeout=5)["executed"] if after is None else after
        gone = 0
        while True:
            try:
                answer, gone = self.call("follow_decisions", after=cursor, wait_ms=2000, timeout=5), 0
            except SwarmError as failed:
                gone += failed.code == "DECISIONS_GONE"  # Others may still have them.
                if not failed.passes and not 0 < gone < 8:
                    raise
                self._next_server()
                time.sleep(0.2)
                continue
            for batch in answer["batches"]:
                if batch["cursor"] != cursor + 1:  # A member that leaves something out.
                    self._next_server()
                    break
                cursor = batch["cursor"]
                yield batch

    def status(self):
        """How the swarm is, as one member sees it."""
        return self.call("get_cluster_status")

    def why(self, proposal_id):
        """Why a proposal is not decided, and what would help."""
        return self.call("explain_proposal", proposal_id=proposal_id)

    async def events(self, agent, events=("decided", "view_change", "threat"), after=None):
        """Frames of the WebSocket interface, as they come. Takes the package `websockets`."""
        import websockets

        query = {"events": ",".join(events), **({} if after is None else {"after": after})}
        server = self.servers[0]
        protocols = ["concordat.v1", *([bearer_protocol(self.token)] if self.token else [])]
        # From version 15 on it goes by a proxy.
        directly = {"proxy": None} if is_local(server) and int(websockets.__version__.split(".")[0]) >= 15 else {}
        uri = f"{server.replace('http', 'ws', 1)}/ws/{agent}?{urllib.parse.urlencode(query)}"
        async with websockets.connect(uri, subprotocols=protocols, **directly) as socket:
            async for frame in socket:
                yield read_told(frame)

    def _send(self, server, path, body, timeout, headers=None):
        headers = {"content-type": "application/json", **(headers or {})}
        if self.token:
            headers["authorization"] = f"Bearer {self.token}"
        data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
        request = urllib.request.Request(server + path, data, headers)
        past_proxies = [urllib.request.ProxyHandler({})] if is_local(server) else []
        try:
            with urllib.request.build_opener(*past_proxies).open(request, timeout=timeout) as answer:
                return read_told(answer.read())
        except urllib.error.HTTPError as refused:
            try:
                error = json.load(refused)["error"]
            except (ValueError, KeyError):
                error = {"code": f"HTTP_{refused.code}", "message": refused.reason}
            raise SwarmError(refused.code, error["code"], error["message"]) from None
        except (OSError, http.client.HTTPException, ValueError) as failed:
            refused = isinstance(getattr(failed, "reason", failed), ConnectionRefusedError)
            raise SwarmError(0, "REFUSED_CONNECTION" if refused else "UNREACHABLE", f"{server}: {failed}") from failed

    def _deadline_anew(self, refused, expires_at, start, timeout):
        """The deadline by which a refused request may be signed anew (specification 6.3), in ms; else raises the refusal.

        Both requests could be executed if the first one were still alive, or if members had forgotten it before the second one ends. So a
        decision must show that the swarm's time has passed the first deadline, and bounds the new one."""
        left = lambda: start + timeout - time.monotonic()
        # Members remember a request for a lifetime and the bound, and take no deadline that is further ahead than a lifetime without it.
        reach = self.genesis["request_lifetime_max_ms"] - self.genesis["log_time_bound_ms"]
        if refused.code != "INVALID_FIELD" or "deadline" not in str(refused) or timeout * 1000 > reach or left() <= 0:
            raise refused
        try:
            health = self.call("get_health", timeout=min(5, left()))
            told, origin = health.get("time"), health.get("time_decided_in")
        except (SwarmError, AttributeError):
            raise refused from None
        if type(told) is not int or not 0 <= told < 2**53:
            raise refused
        behind, later, proven = told / 1000 - time.time(), told + int(left() * 1000), 0
        if behind > 0 and isinstance(origin, str):
            try:
                proven = self.decision(origin)["certificate"]["batch"]["time"]
            except Exception:  # What cannot be checked proves nothing.
                pass
            if left() <= 0:
                raise refused
        # If the first one was executed, then since the call; that time and the proven one may each be off by the bound.
        if expires_at < proven and later <= proven + reach - (time.monotonic() - start) * 1000:
            return later
        if round(abs(behind)) == 0:  # No clock is to blame.
            raise refused
        off = f"{abs(behind):.0f} s {'behind' if behind > 0 else 'ahead of'} the members'"
        message = str(refused)[len(refused.code) + 2 :]
        raise SwarmError(refused.status, refused.code, f"{message}. This machine's clock is {off}: set it right")

    @staticmethod
    def _proposal(value, timeout, fields):
        return {"value": value, "timeout_ms": int(timeout * 1000), **fields}

    def _hand_in(self, value, timeout, fields, wait):
        """Signs a request and hands it in. Where its deadline was refused for a clock that is behind, and it can be executed no more, it is
        signed anew under the same number."""
        number, start, expires_at = next(self._numbers), time.monotonic(), int((time.time() + timeout) * 1000)
        try:
            return self._insist(number, value, expires_at, timeout, fields, wait)
        except SwarmError as failed:
            refused = failed
        expires_at = self._deadline_anew(refused, expires_at, start, timeout)
        return self._insist(number, value, expires_at, start + timeout - time.monotonic(), fields, wait)

    def _insist(self, number, value, expires_at, timeout, fields, wait):
        """Signs a request (specification 9.2) and hands it in until a member has taken it."""
        deadline = time.monotonic() + timeout
        text = written(value).encode()
        metadata = json.dumps(fields["metadata"], allow_nan=False).encode() if "metadata" in fields else b""
        request = proofs.u64(expires_at)
        request += proofs.u8(CATEGORIES.index(fields.get("category", "general")))
        request += proofs.u8(PRIORITIES.index(fields.get("priority", "normal")))
        request += proofs.text("") + proofs.u32(len(text)) + text + proofs.short(metadata)
        body = proofs.u8(1) + proofs.u8(1) + proofs.short(self.key.public) + proofs.u64(number) + proofs.u16(1) + request
        signed = b"concordat/1 request\n" + proofs.swarm_id_of(self.genesis) + proofs.H("envelope-body", body)
        envelope = body + proofs.short(self.key.sign(signed))
        question = {"envelope": base64.urlsafe_b64encode(envelope).decode().rstrip("=")}
        while True:
            try:
                answer = self.call("submit_envelope", wait=wait, timeout=min(3, max(1, deadline + 3 - time.monotonic())), **question)
                if wait and answer["status"] != "decided":
                    raise SwarmError(200, answer["status"].upper(), "the proposal was not decided")
                return answer["first_proposal_id"]
            except SwarmError as failed:
                if not failed.passes or time.monotonic() > deadline:
                    raise
            time.sleep(0.1)

    def _checked(self, answer):
        if answer["status"] != "decided":
            raise SwarmError(200, answer["status"].upper(), f"{answer['proposal_id']} is not decided")
        if self.genesis:
            certificate = answer["certificate"]
            chain = self._epochs(certificate["epoch"]) if certificate["epoch"] else None
            value, text, exact = opened(proofs.verify(self.genesis, certificate, chain))
            proofs.must(certificate["proposal_id"] == answer["proposal_id"], "the certificate is another proposal's")
            answer.update(decided_value=value, value_text=text, value_is_exact=exact)
        return answer

    def _epochs(self, up_to):
        chain = self.call("list_epochs")
        while len(chain["changes"]) < up_to:
            more = self.call("list_epochs", after=len(chain["changes"]))["changes"]
            proofs.must(more, f"no chain of epochs leads to epoch {up_to}")
            chain["changes"] += more
        return chain


if __name__ == "__main__":
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    decided = Swarm(sys.argv[1], genesis=proofs.read(sys.argv[2])).decide(JsonText(sys.argv[3]))
    print(f"{decided['proposal_id']}: {decided['value_text']}")
