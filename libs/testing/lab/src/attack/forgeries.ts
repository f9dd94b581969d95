import { randomBytes } from 'node:crypto';
import { nativeHash } from '@concordat/crypto';
import {
  asciiBytes,
  digest,
  purposeDigest,
  sequence,
  view,
  type Digest,
  type MessageKind,
  type Sequence,
} from '@concordat/protocol';
import { type StolenKey } from './stolen-key';

/**
 * Starts sending Byzantine messages signed with `keys`, and returns a function that stops the attack. `strength` is in
 * (0, 1].
 */
export type ForgeryAttack = (keys: readonly StolenKey[], strength: number) => () => void;

const TICK_MS = 20;
/** Messages per second and key, at full strength. */
const RATES = { flood: 1_000, replay: 500, malformed: 200 } as const;
/** Limits on the duration and size of the traffic that the replay attack records. */
const RECORDED = { forMs: 1_000, messagesMax: 1_000, bytesMax: 16 * 1024 * 1024 };

const randomDigest = (): Digest => digest(randomBytes(32).toHex());

/** Calls `send` `perSecond` times per second for each key. Returns a function that stops the calls. */
function sendAtRate(keys: readonly StolenKey[], perSecond: number, send: (key: StolenKey) => void): () => void {
  const startMs = performance.now();
  let done = 0;
  const timer = setInterval(() => {
    const due = ((performance.now() - startMs) * perSecond) / 1_000;
    // If the timer fires late, catch up by at most one tick's worth of messages, and skip the rest. A larger burst
    // would take CPU time from the swarm, which runs on the same machine.
    done = Math.max(done, due - (2 * TICK_MS * perSecond) / 1_000);
    for (; done < due; done++) for (const key of keys) send(key);
  }, TICK_MS);
  return () => clearInterval(timer);
}

/** Calls `listener` for every valid batch proposal from a leader. Returns a function that unsubscribes. */
function onProposals(
  { swarm }: StolenKey,
  listener: (at: { readonly view: ReturnType<typeof view>; readonly sequence: Sequence }) => void,
): () => void {
  const subscription = swarm.bus.subscribe(swarm.subjects.allConsensus, (bytes, subject) => {
    if (!/\.(pre-prepare|proposal)$/.test(subject)) return;
    const message = swarm.read(bytes);
    if (message !== undefined) listener(message);
  });
  return () => subscription.unsubscribe();
}

/** Sends a vote for `content`: to all members in PBFT, or to the next leader in HotStuff. */
function vote(
  key: StolenKey,
  slot: { readonly view: ReturnType<typeof view>; readonly sequence: Sequence },
  content: Digest,
): void {
  const fields = { view: slot.view, sequence: slot.sequence, digest: content };
  if (key.swarm.genesis.table.engine === 'hotstuff') key.sendToCollector({ kind: 'vote', ...fields });
  else for (const kind of ['prepare', 'commit'] as const) key.broadcast({ kind, ...fields });
}

/** Sends a stream of distinct, correctly signed messages with no content. */
export const flood: ForgeryAttack = (keys, strength) => {
  let count = 0;
  return sendAtRate(keys, strength * RATES.flood, (key) =>
    key.broadcast({ kind: 'requests', view: view(0), sequence: sequence(++count), envelopes: [] }),
  );
};

/** Sends two conflicting votes for the fraction `strength` of all proposals. */
export const equivocate: ForgeryAttack = (keys, strength) => {
  const [first] = keys;
  if (first === undefined) return () => undefined;
  return onProposals(first, (slot) => {
    if (Math.random() >= strength) return;
    for (const key of keys) for (let time = 0; time < 2; time++) vote(key, slot, randomDigest());
  });
};

/**
 * Makes all attacked members vote for the same false digest. `strength` is the fraction of proposals on which they do
 * this.
 */
export const collude: ForgeryAttack = (keys, strength) => {
  const [first] = keys;
  if (first === undefined) return () => undefined;
  return onProposals(first, (slot) => {
    if (Math.random() >= strength) return;
    const agreed = purposeDigest(nativeHash, 'payload', asciiBytes(`${String(slot.view)} ${String(slot.sequence)}`));
    for (const key of keys) vote(key, slot, agreed);
  });
};

/** Records the attacked members' messages for one second, then sends the recorded messages repeatedly. */
export const replay: ForgeryAttack = (keys, strength) => {
  const recorded: { readonly subject: string; readonly bytes: Uint8Array }[] = [];
  let recordedBytes = 0;
  const subscriptions = keys.map(({ swarm, nodeId }) =>
    swarm.bus.subscribe(`bft.${swarm.genesis.swarm}.consensus.${nodeId}.*`, (bytes, subject) => {
      if (recorded.length >= RECORDED.messagesMax || recordedBytes + bytes.length > RECORDED.bytesMax) return;
      recorded.push({ subject, bytes: new Uint8Array(bytes) });
      recordedBytes += bytes.length;
    }),
  );
  const endRecording = (): void => subscriptions.forEach((subscription) => subscription.unsubscribe());
  let endReplay = (): void => undefined;
  const timer = setInterval(() => {
    // A member of a quiet swarm may send nothing for a whole second.
    if (recorded.length === 0) return;
    clearInterval(timer);
    // Stop recording first, or the replayed messages would be recorded too.
    endRecording();
    let next = 0;
    endReplay = sendAtRate(keys.slice(0, 1), strength * RATES.replay, (key) => {
      const old = recorded[next++ % recorded.length];
      if (old !== undefined) key.repeat(old.subject, old.bytes);
    });
  }, RECORDED.forMs);
  return () => {
    clearInterval(timer);
    endRecording();
    endReplay();
  };
};

const REQUESTS: MessageKind = 'requests';

/** Sends random bytes, truncated messages, and messages with an invalid signature, in rotation. */
export const malformed: ForgeryAttack = (keys, strength) => {
  let count = 0;
  return sendAtRate(keys, strength * RATES.malformed, (key) => {
    const whole = key.sign({ kind: REQUESTS, view: view(0), sequence: sequence(++count), envelopes: [] });
    if (whole === undefined) return;
    const corruptions = [
      () => new Uint8Array(randomBytes(200)),
      () => whole.subarray(0, whole.length - 1),
      () => Uint8Array.of(...whole.subarray(0, -1), (whole.at(-1) ?? 0) ^ 1),
    ];
    key.send(REQUESTS, corruptions[count % corruptions.length]?.());
  });
};
