import type { ClientNames } from '@concordat/shared-state/display-names';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { Ticket } from '../model/answers';
import { isPrivate, NOTHING_PASTED, type Pasted } from '../model/shown-action';
import { visible } from '../model/state-text';
import { countedText } from '../model/ticket-text';
import type { Voter } from '../voter';
import { ActionFacts, PurposeFacts, useAction } from './action-facts';

interface VotingProps {
  /**
   * The ticket as it was when the person opened it, so that later server responses cannot change what the person has
   * read.
   */
  readonly ticket: Ticket;
  readonly voter: Voter;
  readonly names: ClientNames | undefined;
  readonly onClose: () => void;
}

interface Progress {
  readonly step: 'reading' | 'sending' | 'counted' | 'failed';
  readonly text?: string;
}

/** Disables spell checking, because some browsers send the text to an online service. */
const PRIVATE = { autocomplete: 'off', spellcheck: false } as const;

function PasteFields({ pasted, onPasted }: { readonly pasted: Pasted; readonly onPasted: (pasted: Pasted) => void }) {
  return (
    <>
      <p class="hint">Get the arguments and their salt from the requester. Neither leaves this browser.</p>
      <label>
        Arguments as JSON
        <textarea
          {...PRIVATE}
          rows={3}
          value={pasted.text}
          onInput={({ currentTarget }) => onPasted({ ...pasted, text: currentTarget.value })}
        />
      </label>
      <label>
        Salt
        <input
          {...PRIVATE}
          value={pasted.salt}
          onInput={({ currentTarget }) => onPasted({ ...pasted, salt: currentTarget.value })}
        />
      </label>
    </>
  );
}

/** A dialog in which a person votes on one ticket. */
export function Voting({ ticket, voter, names, onClose }: VotingProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [pasted, setPasted] = useState(NOTHING_PASTED);
  const [reason, setReason] = useState('');
  const [{ step, text = '' }, setProgress] = useState<Progress>({ step: 'reading' });
  useEffect(() => dialog.current?.showModal(), []);

  const { action, cost, note } = useAction(ticket, true, pasted);
  const problem = useMemo(() => voter.faultOf(action, ticket.digest), [voter, action, ticket]);
  const isAwaitingArguments = ticket.arguments === null && pasted.text === '';
  const vote = (approve: boolean): void => {
    setProgress({ step: 'sending', text: 'Waiting for the members…' });
    voter.vote(action, approve, reason).then(
      (counted) => setProgress({ step: 'counted', text: countedText(counted) }),
      (thrown: unknown) => setProgress({ step: 'failed', text: visible(voter.failureText(thrown)) }),
    );
  };
  // Do not use submit buttons, because pressing Enter in a text field would then approve the ticket.
  const button = (title: string, look: string, approve: boolean) => (
    <button
      type="button"
      class={look}
      disabled={problem !== undefined || step === 'sending'}
      onClick={() => vote(approve)}
    >
      {title}
    </button>
  );
  return (
    <dialog ref={dialog} class="voting" onClose={onClose} aria-labelledby="voted-on">
      <header>
        <h2 id="voted-on">Vote on ticket {action.id}</h2>
        <button type="button" onClick={() => dialog.current?.close()}>
          Close
        </button>
      </header>
      <dl class="action-facts">
        <PurposeFacts ticket={ticket} ownId={voter.id} names={names} />
        <ActionFacts action={action} cost={cost} note={note} />
      </dl>
      {step !== 'counted' && (
        <form onSubmit={(event) => event.preventDefault()}>
          {isPrivate(ticket) && <PasteFields pasted={pasted} onPasted={setPasted} />}
          {problem !== undefined && !isAwaitingArguments && <p class="verdict bad">{visible(problem)}</p>}
          <label>
            Your reason (optional)
            <input autocomplete="off" value={reason} onInput={({ currentTarget }) => setReason(currentTarget.value)} />
          </label>
          <div class="row">
            {button('Approve', 'main', true)}
            {button('Reject', 'danger', false)}
          </div>
          <p class="hint">
            Your browser signs exactly this kind, resource, arguments and cost. Members reject the vote if the ticket
            differs. The vote and its reason are stored in the log permanently, and cannot be withdrawn.
          </p>
        </form>
      )}
      <p role="status" class={{ reading: 'hidden', sending: 'quiet', counted: 'verdict', failed: 'verdict bad' }[step]}>
        {text}
      </p>
    </dialog>
  );
}
