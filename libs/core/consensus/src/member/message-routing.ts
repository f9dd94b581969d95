import { OBSERVER, reject, type Authentic, type Rejection, type Statement, type Verified } from '@concordat/protocol';
import type { Components } from './components';

/** Filters a message before the expensive verification. Returns a rejection if the message cannot be useful. */
export function admitStatement(
  { context, engine, snapshotFetch }: Components,
  statement: Statement,
): Rejection | undefined {
  switch (statement.kind) {
    case 'checkpoint':
    case 'stable':
      return statement.sequence <= context.stable ? reject('redundant', 'the checkpoint is already stable') : undefined;
    case 'decided':
      return statement.sequence <= context.ledger.executed
        ? reject('redundant', 'the sequence is already executed')
        : undefined;
    case 'snapshot':
    case 'chunk':
      return snapshotFetch.admit(statement);
    case 'status':
    case 'fetch':
    case 'batch':
    case 'requests':
    case 'epochChange':
      return undefined;
    default:
      return engine.admit(statement);
  }
}

/** Passes a verified message to the component that handles its kind. */
export function routeMessage(components: Components, message: Verified): void {
  const { context, engine, executor, checkpoints, reconfiguration, snapshotFetch, catchUp, admission } = components;
  if (context.isReplay(message)) return;
  context.signedVotes.onMessage(message);
  if (message.epoch !== context.committee.epoch || message.sender === OBSERVER) {
    routeForeign(components, message);
    return;
  }
  const isOwn = message.sender === context.self;
  switch (message.kind) {
    case 'checkpoint':
      if (isOwn) checkpoints.keepOwn(message);
      checkpoints.onCheckpoint(message);
      break;
    case 'stable':
      checkpoints.adopt(message.certificate);
      break;
    case 'status':
      executor.onStatus(message);
      catchUp.onStatus(message);
      break;
    case 'fetch':
      catchUp.onFetch(message);
      break;
    case 'batch':
      if (!engine.onBatch(message.batch))
        context.reject(message.sender, reject('unsolicited', 'the batch was not requested'));
      break;
    case 'decided':
      catchUp.onDecided(message);
      engine.onDecided(message);
      break;
    case 'requests':
      // Do not check the deadline of a relayed envelope here. All members check it at execution, against log time.
      for (const envelope of message.envelopes) admission.onRelayed(envelope as Authentic, message.sender);
      break;
    case 'epochChange':
      reconfiguration.onProof(message);
      break;
    case 'snapshot':
      snapshotFetch.onOffer(message);
      break;
    case 'chunk':
      snapshotFetch.onChunk(message);
      break;
    default:
      if (isOwn) engine.keepOwn(message);
      catchUp.onVote(message);
      if (engine.onMessage(message)) catchUp.fetchMissing();
  }
}

/** Handles a message from an observer or from a member in another epoch (Spec §7.8). */
function routeForeign(
  { context, engine, reconfiguration, snapshotFetch, catchUp }: Components,
  message: Verified,
): void {
  switch (message.kind) {
    case 'status':
      reconfiguration.onForeignStatus(message);
      break;
    case 'fetch':
      reconfiguration.onForeignFetch(message);
      break;
    case 'decided':
      catchUp.onDecided(message);
      engine.onDecided(message);
      break;
    case 'epochChange':
      reconfiguration.onProof(message);
      break;
    case 'snapshot':
      snapshotFetch.onOffer(message);
      break;
    case 'chunk':
      snapshotFetch.onChunk(message);
      break;
    default:
      context.emit({ kind: 'rejected', sender: OBSERVER, rejection: reject('wrong_epoch', message.kind) });
  }
}
