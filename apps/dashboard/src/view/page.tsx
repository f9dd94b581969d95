import { useEffect, useState } from 'preact/hooks';
import type { PageState } from '../feed/store';
import { ask } from '../feed/requests';
import { navigate } from '../feed/place';
import { usePlace } from '../feed/use-place';
import { itemOf, numberIn, titleOf, viewOf } from '../feed/views';
import type { PageAnswer, SwarmStatus } from '../model/answers';
import { faultMargin } from '../model/fault-margin';
import { latestLatency, recentRate } from '../model/history';
import { suspectsOf } from '../model/member-look';
import { situationOf } from '../model/situation';
import { durationText, rateText } from '../model/format';
import { AppDetails } from './app-details';
import { Apps } from './apps';
import { Chart } from './chart';
import { ClientDetails } from './client-details';
import { Clients } from './clients';
import { Decisions } from './decisions';
import { Header } from './header';
import { Inspector } from './inspector';
import { KeyDetails } from './key-details';
import { LinkedTicket } from './linked-ticket';
import { type Order, TryIt } from './local';
import { FinishedTickets } from './log/finished-tickets';
import { LogView } from './log/log-view';
import { Members } from './members';
import { AuditLog } from './audit-log';
import { Operators } from './operators';
import { Ring } from './ring';
import { RoundList } from './rounds';
import { SecurityEvents, ThreatsNow } from './security';
import { SharedState } from './shared-state';
import { Stuck } from './stuck';
import { Tickets } from './tickets';
import { TokenForm } from './token-form';

function Charts({ state: { history, now } }: { readonly state: PageState }) {
  const [rate, latency] = [recentRate(history, now), latestLatency(history)];
  const shared = { samples: history.samples, now };
  return (
    <div class="charts">
      <Chart
        {...shared}
        title="Decisions"
        unit="per second"
        current={rate === null ? '–' : rateText(rate)}
        valueOf={(sample) => sample.rate}
        format={rateText}
        atLeast={2}
      />
      <Chart
        {...shared}
        title="Time to agree"
        unit="median"
        current={latency === null ? '–' : durationText(latency)}
        valueOf={(sample) => sample.latencyMs}
        format={durationText}
        atLeast={20}
      />
    </div>
  );
}

function Body({ state, answer, status }: { state: PageState; answer: PageAnswer; status: SwarmStatus }) {
  const opened = usePlace().get('decision') ?? undefined;
  const setOpened = (decision: string | undefined): void => navigate({ decision });
  const [refusal, setRefusal] = useState<string>();
  const order: Order = (wanted) => {
    setRefusal(undefined);
    ask('press_page_button', wanted).catch((thrown: unknown) => {
      // If the user kills the member that serves this page, the request gets no response. Do not show that as an error.
      if (!('kill' in wanted && wanted.kill === answer.served_by)) setRefusal(String(thrown));
    });
  };
  const margin = faultMargin(status);
  const suspects = suspectsOf(answer);
  const shared = { status, margin, suspects };
  return (
    <>
      {refusal !== undefined && (
        <p class="refusal" role="alert">
          {refusal}
        </p>
      )}
      {state.stuck !== undefined && <Stuck proposalId={state.stuck} />}
      <div class="cards">
        <div class="column">
          <Members {...shared} local={answer.local} order={order} />
          <SecurityEvents protection={answer.protection} now={state.now} />
          <AuditLog answer={answer} />
        </div>
        <div class="column">
          {answer.local !== null && <TryIt local={answer.local} order={order} />}
          <RoundList rounds={state.rounds} status={status} isFast={state.isFast} />
          <Decisions decisions={answer.decisions} now={state.now} onOpen={setOpened} />
        </div>
      </div>
      {opened !== undefined && <Inspector key={opened} proposalId={opened} onClose={() => setOpened(undefined)} />}
    </>
  );
}

/** The summary of the swarm's state at the top of every view. */
function Situation({ state: { answer, connection, forbidden } }: { readonly state: PageState }) {
  const { tone, headline, detail } = situationOf(answer, connection);
  return (
    <>
      <div class={`situation ${tone}`} role="status">
        <h1>{headline}</h1>
        <p>{detail}</p>
      </div>
      {connection === 'locked' && <TokenForm forbidden={forbidden} />}
    </>
  );
}

function Swarm({ state }: { readonly state: PageState }) {
  const { answer, rounds } = state;
  const status = answer?.status ?? null;
  return (
    <>
      <div class="hero">
        {status !== null && (
          <Ring
            status={status}
            margin={faultMargin(status)}
            suspects={suspectsOf(answer as PageAnswer)}
            rounds={rounds}
          />
        )}
        <div class="now">
          <Situation state={state} />
          {answer !== undefined && <ThreatsNow threats={answer.threats} now={state.now} />}
          {status !== null && <Charts state={state} />}
          {status !== null && (
            <p class="facts view">
              {status.current_leader} leads, in view {status.current_view} of epoch {status.epoch}.
            </p>
          )}
        </div>
      </div>
      {answer !== undefined && status !== null && <Body state={state} answer={answer} status={status} />}
    </>
  );
}

/** The root component of the live page. */
export function Page({ state }: { readonly state: PageState }) {
  const place = usePlace();
  const view = viewOf(place);
  const linked = numberIn(place, 'ticket');
  const item = itemOf(place);
  const members = state.answer?.status?.node_statuses.map(({ node_id: name }) => name);
  const title = titleOf(place, state.answer?.status?.swarm);
  useEffect(() => {
    document.title = title;
  }, [title]);
  return (
    <>
      <Header state={state} view={view} />
      <main class={state.connection}>
        {view === 'swarm' ? (
          <Swarm state={state} />
        ) : (
          <div class="state">
            <Situation state={state} />
            {state.answer !== undefined && state.connection !== 'locked' && (
              <>
                {view === 'state' && (item === undefined ? <SharedState /> : <KeyDetails key={item} name={item} />)}
                {view === 'clients' &&
                  (item === undefined ? (
                    <Clients members={members} now={state.now} />
                  ) : (
                    <ClientDetails key={item} client={item} members={members} now={state.now} />
                  ))}
                {view === 'apps' && (item === undefined ? <Apps /> : <AppDetails key={item} name={item} />)}
                {view === 'tickets' && linked === undefined && <Tickets now={state.now} />}
                {view === 'tickets' && linked !== undefined && (
                  <LinkedTicket key={linked} id={linked} now={state.now} />
                )}
                {view === 'finished' && <FinishedTickets answer={state.answer} />}
                {view === 'log' && <LogView answer={state.answer} />}
                {view === 'operators' && <Operators now={state.now} />}
              </>
            )}
          </div>
        )}
      </main>
    </>
  );
}
