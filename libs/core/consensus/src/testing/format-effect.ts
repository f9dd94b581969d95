import type { Content, Digest, DraftOf } from '@concordat/protocol';
import type { BindingKind, Effect } from '../replica';

/** Formats an effect as the short string that test tables use. `name` returns a digest's short name. */
export function formatEffect(effect: Effect, name: (digest: Digest) => string): string {
  if (effect.kind === 'halt' && effect.failure !== undefined) return `halt: ${effect.reason}`;
  switch (effect.kind) {
    case 'vote':
      return `${formatVote(effect.draft, name)}${effect.to === undefined ? '' : ` to ${effect.to}`}`;
    case 'persist':
      return `persist ${effect.record.kind}`;
    case 'commit':
      return `execute ${effect.block.sequence} ${name(effect.block.certificate.digest)} [${effect.block.outcomes.join()}]`;
    case 'accuse':
      return `accuse ${effect.evidence.accused}`;
    case 'rejected':
      return `reject ${effect.rejection.code}`;
    case 'refused':
      return `refuse ${effect.rejection.code}`;
    case 'forward':
      return `forward ${effect.message.kind} to ${effect.to}`;
    case 'send':
      return `send ${effect.draft.kind} to ${effect.to}`;
    case 'broadcast':
      return `broadcast ${effect.draft.kind}`;
    case 'supply':
      return `supply ${effect.from}..${effect.through} to ${effect.to}`;
    case 'startTimer':
      return `start ${effect.timer} ${effect.delayMs}`;
    case 'cancelTimer':
      return `cancel ${effect.timer}`;
    case 'viewEntered':
      return `enter view ${effect.view}`;
    case 'viewLeft':
      return `leave view ${effect.view}: ${effect.reason}`;
    case 'stable':
      return `stable ${effect.sequence}`;
    case 'admitted':
      return 'admit';
    case 'epochEnded':
      return `end epoch ${effect.change.table.epoch - 1}`;
    case 'installed':
      return `install ${effect.from}..${effect.sequence} [${effect.envelopes.length}]`;
    default:
      return effect.kind;
  }
}

function formatVote(draft: DraftOf<BindingKind>, name: (digest: Digest) => string): string {
  const place = ({ view, sequence, digest }: Pick<Content, 'view' | 'sequence' | 'digest'>): string =>
    `${view}/${sequence} ${name(digest)}`;
  switch (draft.kind) {
    case 'checkpoint':
      return `checkpoint ${draft.sequence}`;
    case 'viewChange':
      return `viewChange ${draft.view} {${draft.prepared.map(place).join(', ')}}${(draft.votes ?? []).map((vote) => ` voted ${place(vote)}`).join('')}`;
    case 'newView':
      return `newView ${draft.view} {${draft.entries.map((entry) => `${entry.sequence} ${name(entry.digest)}`).join(', ')}}`;
    default:
      return `${draft.kind} ${place(draft)}`;
  }
}
