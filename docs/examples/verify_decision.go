// Verifies a decision certificate, step by step as docs/verifying.md explains it:
//
//	go run verify_decision.go GENESIS DECISION [EPOCHS]
//
// It uses only the standard library, and supports certificates that list Ed25519 signatures. It prints the decided value,
// or exits with code 1 and a reason if the certificate is invalid. Numbers in parentheses are sections of the specification.
package main

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"log"
	"math"
	"os"
	"sort"
	"strings"
	"unicode/utf16"
)

// must aborts the verification unless the condition is true. verify returns the reason as an error.
func must(condition bool, reason string, of ...any) {
	if !condition {
		panic(fmt.Sprintf(reason, of...))
	}
}

// Notation, hashing, Merkle trees: specification 0.1 to 0.3 -------------------------------------------------------------

// number encodes a value in big-endian order. It rejects a value that does not fit, because truncation would yield another valid value.
func number[T int | uint64](size int, value T) []byte {
	must(value >= 0 && (size == 8 || uint64(value) < 1<<(8*size)), "%d does not fit into %d bytes", value, size)
	return binary.BigEndian.AppendUint64(nil, uint64(value))[8-size:]
}

func join(parts ...[]byte) []byte { return bytes.Join(parts, nil) }
func text(value string) []byte    { return join(number(1, len(value)), []byte(value)) }
func short(data []byte) []byte    { return join(number(2, len(data)), data) }

func sha(parts ...[]byte) []byte {
	sum := sha256.Sum256(join(parts...))
	return sum[:]
}

func hash(purpose string, parts ...[]byte) []byte {
	return sha([]byte("concordat/1 "+purpose+"\n"), join(parts...))
}

func unhex(value string) []byte {
	data, err := hex.DecodeString(value)
	must(err == nil && len(data) == 32 && hex.EncodeToString(data) == value, "%q is not a digest", value)
	return data
}

func unbase64(value string) []byte {
	data, err := base64.RawURLEncoding.Strict().DecodeString(value)
	must(err == nil, "not canonical base64url")
	return data
}

// rootOf returns the root of a Merkle tree of count leaves that contains leaf at index.
func rootOf(leaf []byte, index, count int, path []string) []byte {
	must(index >= 0 && index < count, "there is no leaf %d", index)
	node, last := sha([]byte{0}, leaf), count-1
	for _, digest := range path {
		must(last > 0, "a Merkle path has the wrong length")
		sibling := unhex(digest)
		if index%2 == 1 || index == last {
			node = sha([]byte{1}, sibling, node)
			for index != 0 && index%2 == 0 {
				index, last = index>>1, last>>1
			}
		} else {
			node = sha([]byte{1}, node, sibling)
		}
		index, last = index>>1, last>>1
	}
	must(last == 0, "a Merkle path has the wrong length")
	return node
}

// Step 1: the trusted genesis -------------------------------------------------------------------------------------------

type member struct {
	NodeID        string `json:"node_id"`
	PublicKey     string `json:"public_key"`
	BlsKey        string `json:"bls_key"`
	BlsPossession string `json:"bls_possession"`
	Weight        int
	Reputation    float64
	Isolated      bool
	Protocol      int
	Capabilities  []string
}

// protocol returns the newest protocol version that the member supports (7.10).
func (m member) protocol() int {
	if m.Protocol == 0 {
		return 1
	}
	return m.Protocol
}

// predecessor is the part of a genesis that makes a swarm start from a snapshot (specification 7.13).
type predecessor struct {
	SwarmID      string `json:"swarm_id"`
	OriginID     string `json:"origin_id"`
	Sequence     uint64
	StoppedAt    uint64 `json:"stopped_at"`
	InitialState string `json:"initial_state"`
}

// table is an epoch's member table. A genesis is the member table of epoch 0, plus the swarm's name and a random value.
type table struct {
	Swarm, Random, Engine string
	Local                 bool
	Predecessor           *predecessor
	Epoch                 uint64
	BaseSequence          uint64 `json:"base_sequence"`
	SignatureScheme       string `json:"signature_scheme"`
	CertificateForm       string `json:"certificate_form"`
	LeaderElection        string `json:"leader_election"`
	WeightedVoting        bool   `json:"weighted_voting"`
	ThresholdKey          bool   `json:"threshold_key"`
	F                     int
	CheckpointInterval    int `json:"checkpoint_interval"`
	WindowSize            int `json:"window_size"`
	BatchRequestsMax      int `json:"batch_requests_max"`
	BatchBytesMax         int `json:"batch_bytes_max"`
	LogTimeBoundMs        int `json:"log_time_bound_ms"`
	RequestLifetimeMaxMs  int `json:"request_lifetime_max_ms"`
	NonceWindow           int `json:"nonce_window"`
	ClientsMax            int `json:"clients_max"`
	Members               []member
	Operators             []string
	OperatorThreshold     int      `json:"operator_threshold"`
	OperatorNames         []string `json:"operator_names"`
	Guards                []guard
}

type guard struct {
	NodeID    string `json:"node_id"`
	PublicKey string `json:"public_key"`
	Role      string
	Until     uint64
}

var guardRoles = map[string]int{"security-monitor": 1, "memory-logger": 2, "orchestrator": 3}

// operatorFields returns the bytes of the fields that protocol 3 adds, or nil if all of them have their defaults (2.4).
func (t table) operatorFields() []byte {
	threshold := t.OperatorThreshold
	if threshold == 0 {
		threshold = 1
	}
	if threshold == 1 && len(t.OperatorNames) == 0 && len(t.Guards) == 0 {
		return nil
	}
	data := join(number(2, threshold), number(2, len(t.OperatorNames)))
	for _, name := range t.OperatorNames {
		data = join(data, text(name))
	}
	data = join(data, number(2, len(t.Guards)))
	for _, g := range t.Guards {
		must(guardRoles[g.Role] != 0, "%q is not the role of a guard", g.Role)
		data = join(data, text(g.NodeID), number(1, guardRoles[g.Role]), short(unbase64(g.PublicKey)), number(8, g.Until))
	}
	return data
}

// code encodes a field's first allowed name as 1, and its second as 2.
func code(name, first, second string) []byte {
	must(name == first || name == second, "%q is neither %s nor %s", name, first, second)
	return number(1, 1+bit(name == second))
}

func bit(is bool) int {
	if is {
		return 1
	}
	return 0
}

// bytes returns the canonical bytes of a member table (2.4).
func (t table) bytes() []byte {
	operatorFields := t.operatorFields()
	flags := bit(t.WeightedVoting) + 2*bit(t.ThresholdKey) + 4*bit(operatorFields != nil)
	data := join(number(8, t.Epoch), number(8, t.BaseSequence), code(t.Engine, "pbft", "hotstuff"),
		code(t.SignatureScheme, "ed25519", "rsa-pss-2048"), code(t.CertificateForm, "signature-list", "bls-aggregate"),
		code(t.LeaderElection, "round-robin", "reputation"), number(1, flags),
		number(2, t.F), number(4, t.CheckpointInterval), number(4, t.WindowSize), number(4, t.BatchRequestsMax),
		number(4, t.BatchBytesMax), number(8, t.LogTimeBoundMs), number(8, t.RequestLifetimeMaxMs), number(4, t.NonceWindow),
		number(4, t.ClientsMax), number(2, len(t.Members)))
	for _, m := range t.Members {
		reputation := int(math.Round(m.Reputation * 1_000_000))
		data = join(data, text(m.NodeID), short(unbase64(m.PublicKey)), number(4, m.Weight), number(4, reputation),
			number(1, bit(m.Isolated)+2*(m.protocol()-1)), number(1, len(m.Capabilities)))
		for _, capability := range m.Capabilities {
			data = join(data, text(capability))
		}
		if t.ThresholdKey || t.CertificateForm == "bls-aggregate" {
			key, possession := unbase64(m.BlsKey), unbase64(m.BlsPossession)
			must(len(key) == 48 && len(possession) == 96, "a BLS key or proof of possession has the wrong length")
			data = join(data, key, possession)
		}
	}
	data = join(data, number(2, len(t.Operators)))
	for _, key := range t.Operators {
		data = join(data, short(unbase64(key)))
	}
	return join(data, operatorFields)
}

type epoch struct {
	table
	swarmID, hash []byte
	protocol      int
}

func newEpoch(t table, swarmID []byte) epoch {
	protocol := math.MaxInt
	for _, m := range t.Members {
		if m.protocol() < protocol {
			protocol = m.protocol()
		}
	}
	must(protocol >= 1 && protocol <= 7, "epoch %d follows a protocol that this example does not know (7.10)", t.Epoch)
	return epoch{t, swarmID, hash("epoch-table", t.bytes()), protocol}
}

// leaderOf returns the index of the member that leads a PBFT view (5).
func (e epoch) leaderOf(view uint64) (leader int) {
	turns, credits, total := make([]int, len(e.Members)), make([]int, len(e.Members)), 0
	for i, m := range e.Members {
		more := bit(e.LeaderElection == "reputation") * (int(math.Round(m.Reputation*1_000_000)) * 3 / 1_000_000)
		turns[i] = bit(!m.Isolated) * (1 + more)
		total += turns[i]
	}
	for turn := uint64(0); turn <= view%uint64(total); turn++ {
		leader = -1
		for i := range credits {
			credits[i] += turns[i]
			if turns[i] > 0 && (leader < 0 || credits[i] > credits[leader]) {
				leader = i
			}
		}
		credits[leader] -= total
	}
	return leader
}

func (e epoch) place(name string) int {
	for i, m := range e.Members {
		if m.NodeID == name {
			return i
		}
	}
	panic(name + " is no member")
}

// signedBy verifies a signature with Go's Ed25519. The acceptance rule (0.4) is stricter; for why that does not matter here, see
// that section.
func signedBy(key, message, signature []byte) bool {
	return len(key) == ed25519.PublicKeySize && ed25519.Verify(key, message, signature)
}

type named struct {
	NodeID    string `json:"node_id"`
	Signature string `json:"signature"`
}

// checkQuorum verifies that distinct members with a total weight above (W + F) / 2 signed this statement (0.5, 2.2). Instead of a
// PREPARE (kind 2), the leader signs a PRE-PREPARE (kind 1).
func (e epoch) checkQuorum(kind int, view, sequence uint64, digest []byte, signatures []named) {
	weights, all, weight, previous := []int{}, 0, 0, -1
	for _, m := range e.Members {
		weights, all = append(weights, m.Weight), all+m.Weight
	}
	sort.Sort(sort.Reverse(sort.IntSlice(weights)))
	for _, heaviest := range weights[:e.F] {
		all += heaviest
	}
	for _, one := range signatures {
		place := e.place(one.NodeID)
		must(place > previous, "%s appears twice or out of order", one.NodeID)
		previous = place
		if !e.Members[place].Isolated {
			weight += e.Members[place].Weight
		}
		own := kind - bit(kind == 2 && place == e.leaderOf(view))
		statement := join([]byte("concordat/1 statement\n"), e.swarmID, e.hash, number(1, own), number(2, place), number(8, e.Epoch), number(8, view), number(8, sequence), digest)
		held := signedBy(unbase64(e.Members[place].PublicKey), statement, unbase64(one.Signature))
		must(held, "the signature of %s is invalid", one.NodeID)
	}
	must(2*weight > all, "the signers' weight %d is less than a quorum", weight)
}

// Step 2: the epoch chain, for a decision after epoch 0 ----------------------------------------------------------------

type change struct {
	Table      table
	Checkpoint struct {
		Sequence, Boundary uint64
		StateDigest        string `json:"state_digest"`
		NextTableHash      string `json:"next_table_hash"`
		Signatures         []named
	}
}

// follow verifies that a quorum of this epoch certified the change, and returns the next epoch (7.7).
func (e epoch) follow(c change) epoch {
	next, proof := newEpoch(c.Table, e.swarmID), c.Checkpoint
	must(next.Epoch == e.Epoch+1 && next.SignatureScheme == e.SignatureScheme && next.Engine == e.Engine &&
		next.CertificateForm == e.CertificateForm && next.ThresholdKey == e.ThresholdKey, "the member table is not a valid successor of the previous epoch's")
	must(proof.Sequence == proof.Boundary && proof.Sequence == next.BaseSequence, "the checkpoint is not at the end of the epoch")
	must(bytes.Equal(unhex(proof.NextTableHash), next.hash), "the checkpoint certifies a different member table")
	digest := hash("checkpoint", number(8, proof.Sequence), unhex(proof.StateDigest), number(8, proof.Boundary), next.hash)
	e.checkQuorum(4, 0, proof.Sequence, digest, proof.Signatures)
	return next
}

// Step 3: the request, in its signed envelope ------------- ---------------------------------------------------------------

type decision struct {
	Format, Envelope      string
	Epoch, View, Sequence uint64
	SwarmID               string `json:"swarm_id"`
	TableHash             string `json:"table_hash"`
	ProposalID            string `json:"proposal_id"`
	RequestIndex          int    `json:"request_index"`
	Batch                 struct {
		Count, Index int
		Time         uint64
		Path         []string
		HeaderPath   []string `json:"header_path"`
	}
	BatchDigest              string `json:"batch_digest"`
	Commits, Prepares, Votes []named
	Chain                    struct {
		Parent struct {
			View   uint64
			Digest string
		}
		Above []struct {
			View        uint64
			BatchDigest string `json:"batch_digest"`
		}
	}
}

// checkRequest parses the envelope (9.2), verifies its signature, and returns the request's value.
func (e epoch) checkRequest(d decision, envelope []byte) []byte {
	rest := envelope
	take := func(count uint64) []byte {
		must(count <= uint64(len(rest)), "the envelope is too short")
		taken := rest[:count]
		rest = rest[count:]
		return taken
	}
	integer := func(size uint64) (value uint64) {
		for _, b := range take(size) {
			value = value<<8 | uint64(b)
		}
		return value
	}
	must(integer(1) == 1, "the envelope has an unknown layout version")
	kind, who, key := integer(1), "", []byte(nil)
	must(kind == 1 || kind == 2, "the envelope's signer is neither a client nor a gateway")
	if kind == 1 {
		key = take(integer(2))
		who = base64.RawURLEncoding.EncodeToString(hash("client", key))
	} else {
		gateway := string(take(integer(1)))
		key = unbase64(e.Members[e.place(gateway)].PublicKey)
		who = fmt.Sprintf("%s:%d", gateway, integer(8))
	}
	nonce, values := integer(8), [][]byte{}
	for count := integer(2); count > 0; count-- {
		take(10)         // deadline, category, priority
		take(integer(1)) // proposer
		values = append(values, take(integer(4)))
		take(integer(2)) // metadata
	}
	body := envelope[:len(envelope)-len(rest)]
	signature := take(integer(2))
	must(len(rest) == 0, "unexpected bytes after the envelope")
	must(d.RequestIndex >= 0 && d.RequestIndex < len(values), "request_index is outside the envelope")
	must(d.ProposalID == fmt.Sprintf("%s:%d", who, nonce+uint64(d.RequestIndex)), "proposal_id belongs to another request")
	statement := join([]byte("concordat/1 request\n"), e.swarmID, hash("envelope-body", body))
	must(signedBy(key, statement, signature), "the envelope's signature is invalid")
	return values[d.RequestIndex]
}

// Steps 4 and 5: the envelope's index in the batch, and the quorum that decided the batch ---------------------------------------------

func checkPlace(d decision, envelope, digest []byte) {
	b := d.Batch
	must(b.Index >= 0 && b.Index < b.Count && b.Count <= 65535, "the envelope's index is outside the batch")
	header := rootOf(join(number(8, b.Time), number(2, b.Count)), 0, b.Count+1, b.HeaderPath)
	must(bytes.Equal(header, digest), "the batch's time or count does not match its digest")
	must(bytes.Equal(rootOf(hash("envelope", envelope), b.Index+1, b.Count+1, b.Path), digest), "the envelope is not in the batch")
}

func (e epoch) checkDecided(d decision, digest []byte) {
	if e.Engine == "pbft" && d.Prepares != nil {
		// Fast path (3.7): a decision requires the PREPAREs of all members that are not isolated, not just of a quorum.
		must(e.protocol >= 2, "the epoch has no fast path")
		must(d.Commits == nil, "the certificate has both commits and prepares")
		e.checkQuorum(2, d.View, d.Sequence, digest, d.Prepares)
		signed := map[string]bool{}
		for _, one := range d.Prepares {
			signed[one.NodeID] = true
		}
		for _, m := range e.Members {
			must(m.Isolated || signed[m.NodeID], "%s has not signed", m.NodeID)
		}
		return
	}
	if e.Engine == "pbft" {
		e.checkQuorum(3, d.View, d.Sequence, digest, d.Commits)
		return
	}
	// HotStuff (4.4): the votes are for the last block of a chain that ends with three consecutive views.
	views, block, height := []uint64{d.Chain.Parent.View}, unhex(d.Chain.Parent.Digest), d.Sequence
	stack := func(view uint64, batch []byte) {
		below := views[len(views)-1]
		must(view > below, "the blocks' views do not ascend")
		block = hash("block", number(8, view), number(8, height), number(8, below), block, batch)
		views, height = append(views, view), height+1
	}
	stack(d.View, digest)
	for _, above := range d.Chain.Above {
		stack(above.View, unhex(above.BatchDigest))
	}
	last := len(views) - 1
	must(last >= 3 && views[last] == views[last-2]+2, "the chain of blocks does not end with three consecutive views")
	e.checkQuorum(16, views[last], height-1, block, d.Votes)
}

func verify(genesis table, d decision, changes []change) (value []byte, err error) {
	defer func() {
		if reason := recover(); reason != nil {
			value, err = nil, fmt.Errorf("%v", reason)
		}
	}()
	must(genesis.SignatureScheme == "ed25519" && genesis.CertificateForm == "signature-list", "this example checks lists of Ed25519 signatures only")
	var end []byte
	if genesis.Local {
		end = []byte{1}
	}
	if p := genesis.Predecessor; p != nil {
		end = join(end, []byte{2}, unhex(p.SwarmID), unhex(p.OriginID), number(8, p.Sequence), number(8, p.StoppedAt), unhex(p.InitialState))
	}
	swarmID := hash("genesis", text(genesis.Swarm), unhex(genesis.Random), genesis.bytes(), end)
	must(d.Format == "concordat.decision.v1" && bytes.Equal(unhex(d.SwarmID), swarmID), "not a decision certificate of this swarm")
	epochs := []epoch{newEpoch(genesis, swarmID)}
	for _, c := range changes {
		epochs = append(epochs, epochs[len(epochs)-1].follow(c))
	}
	must(d.Epoch < uint64(len(epochs)), "no epoch chain leads to epoch %d", d.Epoch)
	e := epochs[d.Epoch]
	must(bytes.Equal(unhex(d.TableHash), e.hash), "table_hash does not match the member table of the epoch")
	isOver := d.Epoch+1 < uint64(len(epochs)) && d.Sequence > epochs[d.Epoch+1].BaseSequence
	must(d.Sequence > e.BaseSequence && !isOver, "epoch %d does not order sequence %d", d.Epoch, d.Sequence)

	envelope, digest := unbase64(d.Envelope), unhex(d.BatchDigest)
	value = e.checkRequest(d, envelope)
	checkPlace(d, envelope, digest)
	e.checkDecided(d, digest)
	return value, nil
}

// plain returns a file's text in UTF-8, without a byte order mark. It also accepts UTF-16, which PowerShell writes.
func plain(data []byte) []byte {
	var order binary.ByteOrder = binary.LittleEndian
	if bytes.HasPrefix(data, []byte{0xfe, 0xff}) {
		order = binary.BigEndian
	} else if !bytes.HasPrefix(data, []byte{0xff, 0xfe}) {
		return bytes.TrimPrefix(data, []byte("\xef\xbb\xbf"))
	}
	units := make([]uint16, len(data)/2-1)
	for i := range units {
		units[i] = order.Uint16(data[2*i+2:])
	}
	return []byte(string(utf16.Decode(units)))
}

// once rejects duplicate keys, which different parsers resolve differently. It ignores case, as Go's JSON decoder does.
func once(decoder *json.Decoder) error {
	token, err := decoder.Token()
	open, isOpen := token.(json.Delim)
	if err != nil || !isOpen {
		return err
	}
	for keys := map[string]bool{}; decoder.More(); {
		if open == '{' {
			token, err := decoder.Token()
			if err != nil {
				return err
			}
			key := strings.ToLower(token.(string))
			if keys[key] {
				return fmt.Errorf("not valid: the key %s appears twice", key)
			}
			keys[key] = true
		}
		if err := once(decoder); err != nil {
			return err
		}
	}
	_, err = decoder.Token()
	return err
}

// read parses a JSON file in UTF-8 or UTF-16. For a golden file, it parses the field "fields".
func read(path string, into any) {
	data, err := os.ReadFile(path)
	if err == nil {
		data = plain(data)
		err = once(json.NewDecoder(bytes.NewReader(data)))
	}
	golden := struct{ Fields json.RawMessage }{}
	if err == nil && json.Unmarshal(data, &golden) == nil && golden.Fields != nil {
		data = golden.Fields
	}
	if err == nil {
		err = json.Unmarshal(data, into)
	}
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	log.SetFlags(0)
	if len(os.Args) != 3 && len(os.Args) != 4 {
		log.Fatal("go run verify_decision.go GENESIS DECISION [EPOCHS]")
	}
	genesis, d, chain := table{}, decision{}, struct{ Changes []change }{}
	for i, path := range os.Args[1:] {
		read(path, []any{&genesis, &d, &chain}[i])
	}
	value, err := verify(genesis, d, chain.Changes)
	if err != nil {
		log.Fatal("not valid: ", err)
	}
	fmt.Printf("%s, sequence %d of epoch %d: %s\n", d.ProposalID, d.Sequence, d.Epoch, value)
}
