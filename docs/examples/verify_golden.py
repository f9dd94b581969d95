#!/usr/bin/env python3
"""Recomputes the golden files from docs/specification/ alone: python3 docs/examples/verify_golden.py

It builds each byte layout from the readable `fields` and compares it with `hex`.
It also recomputes digests, ids, signed bytes, a Merkle proof and ballot counts (with ballot.py). It does not verify
signatures; verify_decision.py does. The numbers in the comments are sections of the specification.
"""
import base64, hashlib, json, pathlib, sys, zlib

sys.dont_write_bytecode = True
import ballot

LIBS = pathlib.Path(__file__).resolve().parents[2] / "libs"
KINDS = "prePrepare prepare commit checkpoint viewChange newView status fetch batch decided requests epochChange snapshot chunk proposal vote timeout syncInfo stable".split()
CATEGORIES = "general model_update strategy_change resource_allocation safety_critical configuration system swarm_key ballot ballot_key log_head state".split()
PRIORITIES = "low normal high critical".split()
read = lambda library: {path.stem: json.loads(path.read_bytes()) for path in sorted((LIBS / library / "golden").glob("*.json"))}
golden = read("core/protocol") | read("sdk/client") | read("monitoring/guards")

# Specification 0.1 to 0.3: notation, hashing and Merkle trees
u8, u16, u32, u64 = (lambda n, size=size: int(n).to_bytes(size, "big") for size in (1, 2, 4, 8))
raw = bytes.fromhex
text = lambda s: u8(len(s)) + s.encode("ascii")
short = lambda b: u16(len(b)) + b
long = lambda b: u32(len(b)) + b
each = lambda count, item, items: count(len(items)) + b"".join(map(item, items))
sha = lambda b: hashlib.sha256(b).digest()
H = lambda purpose, data: sha(b"concordat/1 " + purpose.encode() + b"\n" + data)

def merkle(leaves):
    if len(leaves) == 1:
        return sha(b"\0" + leaves[0])
    split = 1 << (len(leaves) - 1).bit_length() - 1
    return sha(b"\1" + merkle(leaves[:split]) + merkle(leaves[split:]))

# Specification 2.3 to 2.5: the genesis, the member table and the swarm id
genesis = golden["genesis"]["fields"]
b64 = lambda s: base64.urlsafe_b64decode(s + "=" * (-len(s) % 4))
sizes = {"f": u16, "checkpoint_interval": u32, "window_size": u32, "batch_requests_max": u32, "batch_bytes_max": u32,
         "log_time_bound_ms": u64, "request_lifetime_max_ms": u64, "nonce_window": u32, "clients_max": u32}

def epoch_table(t, key, one):
    """Returns a member table's canonical bytes. `key` decodes keys; `one` is the value that stands for reputation 1."""
    def member(m):
        reputation = round(m["reputation"] * 1_000_000 / one)
        who = text(m["node_id"]) + short(key(m["public_key"])) + u32(m["weight"]) + u32(reputation)
        bls = key(m["bls_key"]) + key(m["bls_possession"]) if "bls_key" in m else b""
        return who + u8(m.get("isolated", False) + 2 * (m.get("protocol", 1) - 1)) + each(u8, text, m["capabilities"]) + bls
    def guard(g):
        role = {"security-monitor": 1, "memory-logger": 2, "orchestrator": 3}[g["role"]]
        return text(g["node_id"]) + u8(role) + short(key(g["public_key"])) + u64(g["until"])
    operator_fields = b""
    if t.keys() & {"operator_threshold", "operator_names", "guards"}:
        operator_fields = u16(t.get("operator_threshold", 1)) + each(u16, text, t.get("operator_names", [])) + each(u16, guard, t.get("guards", []))
    codes = [{"pbft": 1, "hotstuff": 2}[t["engine"]], {"ed25519": 1, "rsa-pss-2048": 2}[t["signature_scheme"]],
             {"signature-list": 1, "bls-aggregate": 2}[t["certificate_form"]], {"round-robin": 1, "reputation": 2}[t["leader_election"]]]
    head = u64(t.get("epoch", 0)) + u64(t.get("base_sequence", 0)) + b"".join(map(u8, codes)) + u8(t["weighted_voting"] + 2 * t.get("threshold_key", False) + 4 * bool(operator_fields))
    settings = b"".join(size(t[name]) for name, size in sizes.items())
    return head + settings + each(u16, member, t["members"]) + each(u16, lambda k: short(key(k)), t["operators"]) + operator_fields

TABLE = epoch_table(genesis, b64, 1)
TABLE_HASH = H("epoch-table", TABLE)
genesis_bytes = lambda g: text(g["swarm"]) + raw(g["random"]) + epoch_table(g, b64, 1)
SWARM_ID = H("genesis", genesis_bytes(genesis))
linear = golden["genesis-hotstuff"]["fields"]
summing = golden["genesis-aggregate"]["fields"]
SUMMING = {"table_hash": H("epoch-table", epoch_table(summing, b64, 1)), "swarm": H("genesis", genesis_bytes(summing))}
LINEAR = {"table_hash": H("epoch-table", epoch_table(linear, b64, 1)), "swarm": H("genesis", genesis_bytes(linear))}

# Specification 0.5: signed statements
def statement(kind, sender, view, sequence, digest, epoch=0, table_hash=TABLE_HASH, swarm=SWARM_ID):
    place = u8(KINDS.index(kind) + 1) + u16(sender) + u64(epoch) + u64(view) + u64(sequence)
    return b"concordat/1 statement\n" + swarm + table_hash + place + digest

def shared_statement(kind, view, sequence, digest, table_hash, swarm, epoch=0):
    return b"concordat/1 shared statement\n" + swarm + table_hash + u8(KINDS.index(kind) + 1) + u64(epoch) + u64(view) + u64(sequence) + digest

# Specification 9.2 and 9.4: envelopes and batches
def request(r):
    codes = u8(CATEGORIES.index(r["category"])) + u8(PRIORITIES.index(r["priority"]))
    return u64(r["expires_at"]) + codes + text(r["proposer"]) + long(r["value"].encode()) + short(r["metadata"].encode())

def body(f):
    s = f["signer"]
    who = u8(1) + short(raw(s["public_key"])) if s["kind"] == "client" else u8(2) + text(s["node_id"]) + u64(s["accepted_view"])
    return u8(1) + who + u64(f["first_nonce"]) + each(u16, request, f["requests"])

signed_envelope = lambda f: body(f) + short(raw(f["signature"]))
envelopes = [signed_envelope(golden[name]["fields"]) for name in golden if name.startswith("envelope-")]
by_id = {H("envelope", data).hex(): data for data in envelopes}
supplied = lambda e: long(by_id[e["envelope_id"]])
batch = lambda b: b"" if b is None else u8(1) + u64(b["time"]) + each(u16, supplied, b["envelopes"])
header_leaf = lambda b: u64(b["time"]) + u16(len(b["envelopes"]))
batch_digest = lambda b: merkle([header_leaf(b)] + [raw(e["envelope_id"]) for e in b["envelopes"]])

# Specification 4: HotStuff blocks and certificates
block = lambda view, sequence, parent, batch: H("block", u64(view) + u64(sequence) + u64(parent["view"]) + raw(parent["digest"]) + raw(batch))
timeout_digest = lambda named: H("timeout", u64(named["view"]) + raw(named["digest"]))
reference = lambda r: u64(r["view"]) + raw(r["digest"])

def chain_of(view, sequence, batch, parent, above):
    """Returns the view, sequence and digest of each HotStuff block, starting with the decided block.

    `above` lists the later blocks as (view, batch digest) pairs.
    """
    blocks = []
    for own, what in [(view, batch)] + above:
        d = block(own, sequence, parent, what)
        blocks.append((own, sequence, d))
        sequence, parent = sequence + 1, {"view": own, "digest": d.hex()}
    *_, first, second, third = blocks
    assert first[0] + 2 == second[0] + 1 == third[0] and [b[0] for b in blocks] == sorted({b[0] for b in blocks})
    return blocks

links = lambda c: chain_of(c["view"], c["sequence"], c["digest"], c["chain"]["parent"], [(b["view"], b["batch"]) for b in c["chain"]["above"]])

# Specification A.4: certificates
content = lambda c: raw(c["state_digest"]) + u64(c["boundary"]) + raw(c["next_table_hash"])
checkpoint_digest = lambda sequence, c: H("checkpoint", u64(sequence) + content(c))
member_set = lambda members: short(sum(1 << i for i in members).to_bytes(max(members, default=-1) // 8 + 1, "little"))
aggregate = lambda s: u16(0xffff) + member_set(s["signers"]) + raw(s["signature"])
votes = lambda c: aggregate(c["signatures"]) if "signers" in c["signatures"] else each(u16, lambda v: u16(v["sender"]) + short(raw(v["signature"])), c["signatures"])
slot = lambda c: u64(c["view"]) + u64(c["sequence"]) + raw(c["digest"])
chain = lambda c: reference(c["parent"]) + each(u16, lambda b: u64(b["view"]) + raw(b["batch"]), c["above"]) if c else b""
timeouts = lambda c: u64(c["view"]) + each(u16, lambda t: u16(t["sender"]) + reference(t["highest"]) + short(raw(t["signature"])), c["timeouts"])
certificates = {
    "certificate-commit": lambda c: slot(c) + votes(c) + chain(c.get("chain")),
    "certificate-prepared": lambda c: slot(c) + short(raw(c["leader_signature"])) + votes(c),
    "certificate-checkpoint": lambda c: u64(c["sequence"]) + content(c["content"]) + votes(c),
}
commit, prepared, checkpoint = certificates.values()

# Specification A.3: message payloads
ids = lambda items: each(u16, raw, items)
entry = lambda e: u64(e["sequence"]) + raw(e["digest"]) + short(raw(e["signature"]))
bounds = lambda d: u64(d["from"]) + u64(d["to"]) if d else u64(0) + u64(0)
wanted = lambda s: u64(s["sequence"]) + u32(s["from"]) + u16(s["count"]) if s else u64(0) + u32(0) + u16(0)
view_proof = lambda m: u8(bool(m["justify"]) + 2 * bool(m["timeouts"])) + (slot(m["justify"]) + votes(m["justify"]) if m["justify"] else b"") + (timeouts(m["timeouts"]) if m["timeouts"] else b"")
payloads = {
    "proposal": lambda m: reference(m["parent"]) + raw(m["batch_digest"]) + view_proof(m) + batch(m["batch"]),
    "vote": lambda m: b"",
    "timeout": lambda m: reference(m["highest"]) + view_proof(m),
    "syncInfo": view_proof,
    "stable": lambda m: checkpoint(m["certificate"]),
    "prePrepare": lambda m: batch(m["batch"]),
    "prepare": lambda m: b"",
    "commit": lambda m: raw(m.get("share", "")),
    "checkpoint": lambda m: content(m["content"]),
    "viewChange": lambda m: (u8(1) + checkpoint(m["stable"]) if m["stable"] else u8(0)) + each(u32, prepared, m["prepared"]),
    "newView": lambda m: each(u16, lambda v: u16(v["sender"]) + raw(v["digest"]), m["view_changes"]) + each(u32, entry, m["entries"]),
    "status": lambda m: u64(m["number"]) + u64(m["promised_view"]) + u64(m["stable_sequence"]) + u64(m["oldest_sequence"]) + raw(m["head_digest"])
    + each(u16, lambda s: u64(s["sequence"]) + u8(s["flags"]), m["slots"]) + ids(m["waiting"]) + each(u16, lambda h: u16(h["sender"]) + u64(h["view"]), m["view_changes_held"])
    + member_set(m["unheard"]),
    "fetch": lambda m: u64(m["number"]) + text(m["origin"]) + ids(m["batches"]) + ids(m["view_changes"]) + ids(m["envelopes"]) + bounds(m["decided"]) + wanted(m["snapshot"]),
    "batch": lambda m: batch(m["batch"]),
    "decided": lambda m: commit(m["certificate"]) + batch(m["batch"]),
    "requests": lambda m: each(u16, supplied, m["envelopes"]),
    "snapshot": lambda m: checkpoint(m["certificate"]) + u64(m["shape"]["bytes"]) + raw(m["shape"]["root"]),
    "chunk": lambda m: u32(m["index"]) + long(raw(m["bytes"])) + u8(len(m["path"])) + b"".join(map(raw, m["path"])),
    "epochChange": lambda m: long(epoch_table(m["change"]["table"], raw, 1_000_000)) + checkpoint(m["change"]["certificate"]),
}

# Specification A.2: message digests
def digest(m):
    if m["kind"] == "proposal":
        assert raw(m["batch_digest"]) == (batch_digest(m["batch"]) if m["batch"] else H("null-batch", b""))
        return block(m["view"], m["sequence"], m["parent"], m["batch_digest"])
    if m["kind"] in ("vote", "timeout"):
        return raw(m["digest"]) if m["kind"] == "vote" else timeout_digest(m["highest"])
    if m["kind"] in ("prePrepare", "prepare", "commit"):
        return batch_digest(m["batch"]) if m.get("batch") else raw(m["digest"])
    if m["kind"] == "checkpoint":
        return checkpoint_digest(m["sequence"], m["content"])
    place = u8(KINDS.index(m["kind"]) + 1) + u64(m["epoch"]) + u16(m["sender"]) + u64(m["view"]) + u64(m["sequence"])
    return H("payload", place + payloads[m["kind"]](m))

# Specification A.1: the message frame
head = lambda m: u8(1) + u8(KINDS.index(m["kind"]) + 1) + u64(m["epoch"]) + u16(m["sender"]) + u64(m["view"]) + u64(m["sequence"])
message = lambda m, signature: head(m) + digest(m) + short(signature) + payloads[m["kind"]](m)

# Specification 5: the leader schedule
def schedule(t, one):
    able = [i for i, m in enumerate(t["members"]) if not m.get("isolated")]
    if t["leader_election"] == "round-robin":
        return able
    turns = {i: 1 + round(t["members"][i]["reputation"] * 1_000_000 / one) * 3 // 1_000_000 for i in able}
    credit, order = dict.fromkeys(able, 0), []
    for _ in range(sum(turns.values())):
        for i in able:
            credit[i] += turns[i]
        order.append(max(able, key=lambda i: (credit[i], -i)))
        credit[order[-1]] -= sum(turns.values())
    return order

# Specification 7.7 and 9.8: the epoch chain, and decision certificates from its epochs
later = {0: (genesis, TABLE_HASH)}

def epochs(f):
    signed, hashes = [], []
    for change in f["changes"]:
        t, c = change["table"], change["checkpoint"]
        ended, ended_hash = later[t["epoch"] - 1]
        index = {m["node_id"]: i for i, m in enumerate(ended["members"])}
        hashes.append(H("epoch-table", epoch_table(t, b64, 1)).hex())
        later[t["epoch"]] = (t, raw(hashes[-1]))
        assert c["next_table_hash"] == hashes[-1] and c["sequence"] == c["boundary"] == t["base_sequence"]
        d = checkpoint_digest(c["sequence"], c)
        signed += [statement("checkpoint", index[s["node_id"]], 0, c["sequence"], d, ended.get("epoch", 0), ended_hash) for s in c["signatures"]]
    return {"table_hashes": hashes}, signed

def merkle_root(leaf, index, count, path):
    """Computes the root of a tree of `count` leaves from one leaf and its path (RFC 9162 2.1.3.2)."""
    node, at, last, path = sha(b"\0" + leaf), index, count - 1, [raw(p) for p in path]
    for sibling in path:
        if at % 2 or at == last:
            node = sha(b"\1" + sibling + node)
            while at and not at % 2:
                at, last = at >> 1, last >> 1
        else:
            node = sha(b"\1" + node + sibling)
        at, last = at >> 1, last >> 1
    return node

def proven_batch_digest(f):
    """Verifies the Merkle proofs of the batch's header and of the envelope, and returns the batch's digest."""
    b, d = f["batch"], raw(f["batch_digest"])
    assert merkle_root(u64(b["time"]) + u16(b["count"]), 0, b["count"] + 1, b["header_path"]) == d
    assert merkle_root(H("envelope", b64(f["envelope"])), b["index"] + 1, b["count"] + 1, b["path"]) == d
    return d

def decision(f, chain="epochs"):
    epochs(golden[chain]["fields"])
    t, table_hash = later[f["epoch"]]
    d, index = proven_batch_digest(f), {m["node_id"]: i for i, m in enumerate(t["members"])}
    assert f["table_hash"] == table_hash.hex() and f["swarm_id"] == SWARM_ID.hex() and f["sequence"] > t.get("base_sequence", 0)
    voters = {m["node_id"] for m in t["members"] if not m.get("isolated")} & {c["node_id"] for c in f["commits"]}
    assert len(voters) >= (len(t["members"]) + t["f"]) // 2 + 1
    return {}, [statement("commit", index[c["node_id"]], f["view"], f["sequence"], d, f["epoch"], table_hash) for c in f["commits"]]

def decision_of_fast_path(f):
    epochs(golden["epochs-fast"]["fields"])
    t, table_hash = later[f["epoch"]]
    order, voters = schedule(t, 1), [i for i, m in enumerate(t["members"]) if not m.get("isolated")]
    assert f["table_hash"] == table_hash.hex() and [p["node_id"] for p in f["prepares"]] == [t["members"][i]["node_id"] for i in voters]
    kind = lambda i: "prePrepare" if i == order[f["view"] % len(order)] else "prepare"
    return {}, [statement(kind(i), i, f["view"], f["sequence"], proven_batch_digest(f), f["epoch"], table_hash) for i in voters]

def decision_with_aggregate(f):
    names = [m["node_id"] for m in summing["members"]]
    assert f["table_hash"] == SUMMING["table_hash"].hex() and f["swarm_id"] == SUMMING["swarm"].hex()
    assert len(set(f["commits"]["node_ids"]) & set(names)) >= (len(names) + summing["f"]) // 2 + 1
    return {}, [shared_statement("commit", f["view"], f["sequence"], proven_batch_digest(f), **SUMMING)]

# Specification 3.4 and 8: evidence of misbehaviour
def new_view_entries(view_changes, base):
    """Computes the sequences and digests with which a new view must start (the set O in the PBFT paper)."""
    lowest = max([base] + [v["stable"]["sequence"] for v in view_changes if v["stable"]])
    above = [p for v in view_changes for p in v["prepared"] if p["sequence"] > lowest]
    last = {p["sequence"]: p["digest"] for p in sorted(above, key=lambda p: p["view"])}
    return [(n, last.get(n, H("null-batch", b"").hex())) for n in range(lowest + 1, max([lowest, *last]) + 1)]

def evidence(f):
    epochs(golden["epochs"]["fields"])
    t, table_hash = later[f["epoch"]]
    index = {m["node_id"]: i for i, m in enumerate(t["members"])}
    signed_bytes = lambda m: statement(m["kind"], m["sender"], m["view"], m["sequence"], digest(m), f["epoch"], table_hash)
    assert f["table_hash"] == table_hash.hex() and f["swarm_id"] == SWARM_ID.hex()
    accused = {"epoch": f["epoch"], "sender": index[f["accused"]]}
    if f["kind"] == "equivocation":
        one, other = both = [accused | {"kind": s["message"]} | s for s in f["statements"]]
        assert all(one[same] == other[same] for same in ("kind", "view", "sequence")) and one["digest"] < other["digest"]
        signed = lambda s: u8(KINDS.index(s["kind"]) + 1) + u64(s["epoch"]) + u64(s["view"]) + u64(s["sequence"]) + raw(s["digest"]) + u16(s["sender"]) + short(b64(s["signature"]))
        data = u8(1) + b"".join(map(signed, both))
        return {"hex": data, "evidence_id": H("evidence", data)}, list(map(signed_bytes, both))
    place = {"epoch": f["epoch"], "view": f["view"], "sequence": 0}
    named = lambda votes: [{"sender": index[v["node_id"]], "signature": b64(v["signature"]).hex()} for v in votes]
    parts = [place | {"kind": "viewChange", "sender": index[v["node_id"]], "stable": v["stable"] and v["stable"] | {"content": v["stable"], "signatures": named(v["stable"]["signatures"])},
                      "prepared": [p | {"leader_signature": b64(p["leader_signature"]).hex(), "signatures": named(p["prepares"])} for p in v["prepared"]]} for v in f["view_changes"]]
    entries = [e | {"signature": b64(e["signature"]).hex()} for e in f["entries"]]
    new_view = accused | place | {"kind": "newView", "view_changes": [{"sender": v["sender"], "digest": digest(v).hex()} for v in parts], "entries": entries}
    assert [(e["sequence"], e["digest"]) for e in entries] != new_view_entries(parts, t["base_sequence"])
    data = u8(2) + long(message(new_view, b64(f["signature"]))) + each(u16, lambda v: long(message(*v)), [(v, b64(s["signature"])) for v, s in zip(parts, f["view_changes"])])
    return {"hex": data, "evidence_id": H("evidence", data)}, list(map(signed_bytes, [new_view] + parts))

def decision_of_linear(f):
    above = [(b["view"], b["batch_digest"]) for b in f["chain"]["above"]]
    last = chain_of(f["view"], f["sequence"], f["batch_digest"], f["chain"]["parent"], above)[-1]
    proven_batch_digest(f)
    index = {m["node_id"]: i for i, m in enumerate(linear["members"])}
    assert f["table_hash"] == LINEAR["table_hash"].hex() and f["swarm_id"] == LINEAR["swarm"].hex() and f["sequence"] > 0
    assert len({v["node_id"] for v in f["votes"]} & set(index)) >= (len(index) + linear["f"]) // 2 + 1
    return {}, [statement("vote", index[v["node_id"]], *last, **LINEAR) for v in f["votes"]]

def inner_statements(m):
    """Returns the signed statements that are nested in a HotStuff message."""
    if m["kind"] == "decided" and m["certificate"].get("chain"):
        return [statement("vote", v["sender"], *links(m["certificate"])[-1], **LINEAR) for v in m["certificate"]["signatures"]]
    justify, given = m.get("justify"), m.get("timeouts")
    voted = [statement("vote", v["sender"], justify["view"], justify["sequence"], raw(justify["digest"]), **LINEAR) for v in justify["signatures"]] if justify else []
    return voted + ([statement("timeout", t["sender"], given["view"], 0, timeout_digest(t["highest"]), **LINEAR) for t in given["timeouts"]] if given else [])

# Specification 12: the guards' notes and the audit log
canonical = lambda value: json.dumps(value, sort_keys=True, separators=(",", ":"), ensure_ascii=False).encode()
signed_value = lambda purpose, value: b"concordat/1 " + purpose.encode() + b"\n" + SWARM_ID + canonical(value)

def log(f):
    """Verifies that each entry contains the previous entry's hash, and that the log head has the root of all entries.
    """
    leaves = [canonical(entry) for entry in f["entries"]]
    assert [e["previous"] for e in f["entries"]] == ["0" * 64] + [sha(b"\0" + leaf).hex() for leaf in leaves[:-1]]
    assert f["head"]["value"] == {"log": "logger", "size": len(leaves), "root": merkle(leaves).hex()}
    return {}, [signed_value("log-head", f["head"]["value"])]

def expected(name, f, g):
    """Returns the expected fields of a golden file, and the bytes that its signatures cover."""
    if name == "genesis-aggregate":
        return {"hex": genesis_bytes(f), "swarm_id": SUMMING["swarm"], "table_hash": SUMMING["table_hash"]}, []
    if name in ("certificate-commit-aggregate", "message-commit-share"):
        signed_bytes = {"signing_bytes": shared_statement("commit", f["view"], f["sequence"], raw(f["digest"]), **SUMMING)}
        if name.startswith("certificate-"):
            return signed_bytes | {"hex": commit(f)}, []
        return signed_bytes | {"hex": message(f, raw(f["signature"])), "payload": raw(f["share"])}, []
    if name.startswith("message-"):
        own, d = raw(g["signatures"][0]["signature"]), digest(f)
        entries = [("prePrepare", e["sequence"], raw(e["digest"])) for e in f.get("entries", [])]
        domain = LINEAR if KINDS.index(f["kind"]) >= 14 or f.get("certificate", {}).get("chain") else {}
        signed = [statement(kind, f["sender"], f["view"], at, value, **domain) for kind, at, value in [(f["kind"], f["sequence"], d)] + entries]
        signed += inner_statements(f)
        return {"hex": message(f, own), "digest": d}, signed
    if name.startswith("envelope-"):
        hashed, s = H("envelope-body", body(f)), f["signer"]
        gateway = f"{s.get('node_id')}:{s.get('accepted_view')}"
        who = base64.urlsafe_b64encode(H("client", raw(s["public_key"]))).decode().rstrip("=") if s["kind"] == "client" else gateway
        proposals = [f"{who}:{int(f['first_nonce']) + i}" for i in range(len(f["requests"]))]
        derived = {"hex": signed_envelope(f), "body_hash": hashed, "envelope_id": H("envelope", signed_envelope(f)), "proposal_ids": proposals}
        return derived, [b"concordat/1 request\n" + (LINEAR["swarm"] if name.endswith("hotstuff") else SWARM_ID) + hashed]
    if name == "epochs":
        return epochs(f)
    if name.startswith("evidence-"):
        return evidence(f)
    if name in ("decision", "decision-epoch-1"):
        return decision(f)
    if name == "decision-aggregate":
        return decision_with_aggregate(f)
    if name in ("swarm-key", "decision-compact"):
        # Specification 9.9: these signatures cover the member table of the epoch that generated the swarm key.
        table = raw(golden["epochs"]["table_hashes"][0])
        if name == "swarm-key":
            assert f["table_hash"] == table.hex()
            return {}, [b"concordat/1 swarm-key\n" + raw(f["swarm_id"]) + table + b64(f["public_key"]) + b64(f["transcript"])] * len(f["claims"])
        return {}, [b"concordat/1 swarm-decision\n" + raw(f["swarm_id"]) + table + u64(f["sequence"]) + raw(f["batch_digest"])]
    if name == "note":
        return {}, [signed_value("appointment", f["appointment"]["value"]), signed_value("note", f["value"])]
    if name == "log":
        return log(f)
    if name == "ballot":
        return {}, ballot.check_record(f, genesis, TABLE_HASH, SWARM_ID)
    if name == "ballot-open":
        return {}, ballot.check_open_record(f, TABLE_HASH, SWARM_ID)
    if name == "decision-operators":
        return decision(f, "epochs-operators")
    if name in ("epochs-fast", "epochs-operators"):
        return epochs(f)
    if name == "decision-fast":
        return decision_of_fast_path(f)
    if name == "decision-hotstuff":
        return decision_of_linear(f)
    if name == "genesis-hotstuff":
        order = schedule(linear, 1)
        leaders = [order[view // 2 % len(order)] for view in range(9)]
        return {"hex": genesis_bytes(f), "swarm_id": LINEAR["swarm"], "table_hash": LINEAR["table_hash"], "root_digest": H("root-block", LINEAR["table_hash"]), "leaders": leaders}, []
    if name == "certificate-commit-chained":
        blocks = links(f)
        assert [b["digest"] for b in g["blocks"]] == [d.hex() for _, _, d in blocks]
        return {"hex": commit(f)}, [statement("vote", v["sender"], *blocks[-1], **LINEAR) for v in f["signatures"]]
    if name == "certificate-checkpoint":
        d = checkpoint_digest(f["sequence"], f["content"])
        return {"hex": checkpoint(f), "digest": d}, [statement("checkpoint", v["sender"], 0, f["sequence"], d) for v in f["signatures"]]
    if name.startswith("certificate-"):
        at = (f["view"], f["sequence"], raw(f["digest"]))
        kind = "prepare" if "leader_signature" in f else "commit"
        leader = [statement("prePrepare", schedule(genesis, 1)[f["view"] % len(schedule(genesis, 1))], *at)] if kind == "prepare" else []
        return {"hex": certificates[name](f)}, leader + [statement(kind, v["sender"], *at) for v in f["signatures"]]
    if name == "packed-pre-prepare":
        plain, stream = raw(golden["message-pre-prepare"]["hex"]), raw(f["stream"])
        payload = zlib.decompress(stream, wbits=-15)
        assert plain.endswith(payload) and len(payload) == f["inflated_bytes"]
        return {"hex": b"\x81" + plain[1:-len(payload)] + u32(len(payload)) + stream, "payload": payload}, []
    if name == "statement":
        signed_bytes = statement(f["kind"], f["sender"], f["view"], f["sequence"], raw(f["digest"]))
        return {"hex": signed_bytes}, [signed_bytes]
    simple = {"batch": lambda: {"hex": batch(f), "digest": batch_digest(f)}, "genesis": lambda: {"hex": genesis_bytes(genesis), "swarm_id": SWARM_ID},
              "genesis-local": lambda: {"hex": genesis_bytes(f) + b"\x01", "swarm_id": H("genesis", genesis_bytes(f) + b"\x01")},
              "epoch-table": lambda: {"hex": epoch_table(f, raw, 1_000_000), "table_hash": TABLE_HASH}, "keys": lambda: {"null_digest": H("null-batch", b"")}}
    return simple[name](), []

checks = 0
for name, g in golden.items():
    derived, signed = expected(name, g["fields"], g)
    pairs = [(what, value, g[what]) for what, value in derived.items()]
    pairs += [(f"signing bytes: {s['what']}", value, s["signing_bytes"]) for value, s in zip(signed, g.get("signatures", []), strict=True)]
    for what, value, stored in pairs:
        checks += 1
        if (value.hex() if isinstance(value, bytes) else value) != stored:
            sys.exit(f"{name}: {what} differs")
print(f"{len(golden)} files, {checks} checks: all hold")
