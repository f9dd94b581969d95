import { appPrefix } from '@concordat/shared-state';
import type { ClientNames } from '@concordat/shared-state/display-names';
import { ask } from '../feed/requests';
import { usePlace } from '../feed/use-place';
import { SLOW_POLL_MS, usePolled } from '../feed/use-polled';
import type { AppAnswer } from '../model/answers';
import { grouped } from '../model/format';
import { bytesText, shareOf, visible } from '../model/state-text';
import { codeText } from '../model/value-text';
import { AppStatus, dataShare } from './apps';
import { ClientLink, Unread, Unverified } from './browsing';
import { Link } from './link';
import { Fact, Shares, Whole } from './parts';
import { WholeValue } from './whole-value';

/** A longer list of clients is folded. */
const UNFOLDED_MAX = 12;
/** The code is large, and changes only with a deployment. */
const CODE_POLL_MS = 30_000;

const askApp = (app: string): Promise<AppAnswer> => ask('get_page_app', { app });
const askCode = (app: string): Promise<AppAnswer> => ask('get_page_app', { app, code: true });

/** Shows a client by its name, or else by its whole id. */
const Named = ({ id, names }: { readonly id: string; readonly names: ClientNames | undefined }) =>
  names?.[id] === undefined ? <code>{visible(id)}</code> : <ClientLink id={id} names={names} />;

function Functions({ names }: { readonly names: readonly string[] }) {
  if (names.length === 0) return <>none</>;
  return (
    <ul class="names">
      {names.map((name) => (
        <li key={name}>
          <code>
            <Whole text={name} />
          </code>
        </li>
      ))}
    </ul>
  );
}

function Permitted({
  ids,
  names,
}: {
  readonly ids: AppAnswer['app']['callers'];
  readonly names?: ClientNames | undefined;
}) {
  if (ids === 'anybody' || ids.length === 0) return <>{ids === 'anybody' ? 'anybody' : 'none'}</>;
  const list = (
    <ul class="names">
      {ids.map((id) => (
        <li key={id}>
          <Named id={id} names={names} />
        </li>
      ))}
    </ul>
  );
  if (ids.length <= UNFOLDED_MAX) return list;
  return (
    <details>
      <summary>{grouped(ids.length)} clients</summary>
      {list}
    </details>
  );
}

function Terms({ app, names }: AppAnswer) {
  const { pause, restore } = app;
  return (
    <section class="card" aria-label="Application">
      <h2 class="item-title client">{visible(app.name)}</h2>
      <dl class="item-facts">
        <Fact name="Status">
          <AppStatus status={app.status} />
        </Fact>
        {pause && (
          <Fact name="Paused">
            since revision {pause.revision}, by <Named id={pause.by} names={names} />
          </Fact>
        )}
        {restore && (
          <Fact name="Latest restore">
            at revision {restore.revision}, {restore.next === null ? 'complete' : 'not complete'}
          </Fact>
        )}
        <Fact name="Calls">
          <Functions names={app.calls} />
        </Fact>
        <Fact name="Queries">
          <Functions names={app.queries} />
        </Fact>
        <Fact name="Callers">
          <Permitted ids={app.callers} names={names} />
        </Fact>
        <Fact name="Restricted readers">
          <Permitted ids={app.readers} names={names} />
        </Fact>
        <Fact name="A pause needs">{app.lone_pause === true ? 'one operator' : "the operators' threshold"}</Fact>
        <Fact name="Sandbox">version {app.sandbox ?? 1}</Fact>
      </dl>
      <Unverified />
    </section>
  );
}

function Versions({ app, showsCode }: Pick<AppAnswer, 'app'> & { readonly showsCode: boolean }) {
  const { name, version, sha256, previous } = app;
  return (
    <section class="card versions" aria-label="Versions">
      <h2>Versions</h2>
      <div>
        <h3>
          Version {version} <span class="facts">current, {bytesText(app.code_bytes)}</span>
        </h3>
        <code class="whole">{visible(sha256)}</code>
        {!showsCode && <Link to={{ view: 'apps', app: name, show: 'code' }}>Show the code</Link>}
      </div>
      {previous && (
        <div>
          <h3>
            Version {previous.version} <span class="facts">to which a rollback returns</span>
          </h3>
          <code class="whole">{visible(previous.sha256)}</code>
        </div>
      )}
      <p class="hint">
        Each version is shown with the SHA-256 of its code. The first was deployed at revision {app.created}. Members
        keep only the current and the previous version; the audit log records each deployment.
      </p>
    </section>
  );
}

function Data({ app }: Pick<AppAnswer, 'app'>) {
  const { name, idempotency: kept } = app;
  const keptShare = kept ? [shareOf('Idempotency keys', kept.used_bytes, kept.quota_bytes, bytesText)] : [];
  return (
    <section class="card" aria-label="Storage">
      <h2>Storage</h2>
      <Shares shares={[dataShare(app), ...keptShare]} />
      <p>
        <Link to={{ view: 'state', prefix: appPrefix(name) }}>Browse its keys</Link>
      </p>
    </section>
  );
}

function Code({ name }: { readonly name: string }) {
  const { last, refusal } = usePolled(askCode, name, CODE_POLL_MS);
  const app = last?.answer.app;
  if (app?.code === undefined) return <Unread what="the code" refusal={refusal} isLoading />;
  return (
    <WholeValue
      title={`Code of ${visible(name)}, version ${app.version}`}
      text={app.code}
      show={codeText}
      file={`${name}.mjs`}
    >
      <Link to={{ view: 'apps', app: name }}>Hide the code</Link>
    </WholeValue>
  );
}

/** The view of one application. */
export function AppDetails({ name }: { readonly name: string }) {
  const { last, refusal } = usePolled(askApp, name, SLOW_POLL_MS);
  const showsCode = usePlace().get('show') === 'code';
  const answer = refusal?.code === 'UNKNOWN_APP' ? undefined : last?.answer;
  return (
    <>
      <p>
        <Link to={{ view: 'apps' }}>All applications</Link>
      </p>
      <Unread what="the application" refusal={refusal} isLoading={last === undefined} />
      {answer && showsCode && <Code key={answer.app.version} name={name} />}
      {answer && (
        <div class="cards">
          <div class="column">
            <Terms {...answer} />
          </div>
          <div class="column">
            <Versions app={answer.app} showsCode={showsCode} />
            <Data app={answer.app} />
          </div>
        </div>
      )}
    </>
  );
}
