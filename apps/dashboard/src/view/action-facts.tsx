import { markedText } from '@concordat/shared-state/text-blocks';
import { ticketWarnings } from '@concordat/shared-state/warnings';
import type { ComponentChildren } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { fetchArguments } from '../feed/large-arguments';
import { ask, Refused } from '../feed/requests';
import type { Ticket } from '../model/answers';
import { RUNS_MAX } from '../model/letter-runs';
import {
  isPrivate,
  type Pasted,
  type ShownAction,
  shownAction,
  shownArguments,
  withLineEnds,
} from '../model/shown-action';
import { bytesText, visible } from '../model/state-text';
import { approvedCostText } from '../model/ticket-text';
import { RejectionFacts, type RejectionsProps } from './earlier-rejections';
import { Fact, Readable, Whole } from './parts';

interface ActionProps {
  readonly action: ShownAction;
  readonly cost: string;
  /** Says where the arguments are, or how they were checked. */
  readonly note: ComponentChildren;
}

/** Returns a ticket's action. Fetches large arguments only if `isOpened`, because a list may have many of them. */
export function useAction(ticket: Ticket, isOpened: boolean, pasted?: Pasted): ActionProps {
  const { id, kind, resource, digest, cost_max: costMax, arguments_bytes: bytes } = ticket;
  const [{ text = ticket.arguments, failure }, setFetched] = useState<{ text?: string; failure?: Error }>({});
  const isLarge = ticket.arguments === null && bytes !== undefined;
  const load = (): void => {
    setFetched({});
    fetchArguments(ask, ticket).then(
      (fetched) => setFetched({ text: fetched }),
      (thrown: unknown) => setFetched({ failure: thrown as Error }),
    );
  };
  useEffect(() => (isLarge && isOpened ? load() : undefined), [id, digest]);
  // The page renders several times per second, and must not parse a megabyte each time.
  const action = useMemo(
    () => shownAction({ ...ticket, arguments: text }, pasted),
    [id, kind, resource, costMax, text, pasted],
  );

  function note(): ComponentChildren {
    if (isPrivate(ticket)) return 'Private: the requester kept them out of the log.';
    if (!isLarge) return undefined;
    if (!isOpened) return <a href={`#ticket=${id}`}>Show all {bytesText(bytes)}</a>;
    if (text !== null) return `All ${bytesText(bytes)}, checked against the ticket's digest.`;
    if (failure === undefined) return `Loading ${bytesText(bytes)}…`;
    const isFinal = failure instanceof Refused && failure.code === 'ARGUMENTS_DROPPED';
    return (
      <span role="alert">
        The arguments cannot be shown: {visible(failure.message)}.{' '}
        {!isFinal && (
          <button type="button" onClick={load}>
            Try again
          </button>
        )}
      </span>
    );
  }
  return { action, cost: approvedCostText(ticket), note: note() };
}

/** Renders the result of `markedText` in a frame, which the text cannot leave. */
const FramedText = ({ text, runsMax }: { readonly text: string; readonly runsMax?: number }) => (
  <pre class="whole text">
    <Readable text={withLineEnds(text)} runsMax={runsMax} />
  </pre>
);

/** Shows a ticket's warnings, its earlier rejections and its whole purpose. */
export function PurposeFacts({ ticket, ownId, names }: RejectionsProps & { readonly ticket: Ticket }) {
  const { purpose } = ticket;
  return (
    <>
      {ticketWarnings(ticket).map((warning) => (
        <Fact key={warning} name="Warning">
          <strong class="whole">{visible(warning)}</strong>
        </Fact>
      ))}
      <RejectionFacts ticket={ticket} ownId={ownId} names={names} />
      {purpose !== '' && (
        <Fact name="Purpose">
          {purpose.includes('\n') ? <FramedText text={markedText(purpose)} /> : <Whole text={purpose} />}
        </Fact>
      )}
    </>
  );
}

function argumentsView(value: unknown): ComponentChildren {
  if (value === undefined) return undefined;
  const { json, blocks } = shownArguments(value);
  return (
    <dd class="arguments">
      <pre class="whole">
        <Readable text={json} />
      </pre>
      {blocks.map(({ title, text }) => (
        <figure key={title}>
          <figcaption class="facts">{title}</figcaption>
          <FramedText text={text} runsMax={Math.floor(RUNS_MAX / blocks.length)} />
        </figure>
      ))}
    </dd>
  );
}

/** Shows everything that a vote covers, in full. The arguments come last, because they can be very long. */
export function ActionFacts({ action, cost, note }: ActionProps) {
  const view = useMemo(() => argumentsView(action.arguments), [action]);
  return (
    <>
      <Fact name="Kind">
        <Whole text={action.kind} />
      </Fact>
      {action.resource !== '' && (
        <Fact name="Resource">
          <Whole text={action.resource} />
        </Fact>
      )}
      <Fact name="Cost">{cost}</Fact>
      <dt>Arguments</dt>
      {note !== undefined && <dd class="quiet">{note}</dd>}
      {view}
    </>
  );
}
