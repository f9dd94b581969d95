import { ask } from '../feed/requests';
import { SLOW_POLL_MS, usePolled } from '../feed/use-polled';
import type { AppSummary } from '../model/answers';
import { briefly } from '../model/client-text';
import { bytesText, type Share, shareOf, visible } from '../model/state-text';
import { Records, Unread, Unverified } from './browsing';
import { Toned } from './clients';
import { Link } from './link';

const HASH_CHARACTERS = 12;

const askApps = () => ask('get_page_apps', {});

export const AppStatus = ({ status }: Pick<AppSummary, 'status'>) => (
  <Toned text={visible(status)} tone={status === 'active' ? 'good' : 'care'} />
);

export const dataShare = (app: AppSummary): Share => shareOf('Data', app.used_bytes, app.quota_bytes, bytesText);

function AppList({ apps }: { readonly apps: readonly AppSummary[] }) {
  const rows = apps.map((app) => ({
    key: app.name,
    cells: [
      <Link to={{ view: 'apps', app: app.name }}>{visible(app.name)}</Link>,
      <AppStatus status={app.status} />,
      app.version,
      <code>{visible(app.sha256.slice(0, HASH_CHARACTERS))}…</code>,
      <Toned {...briefly(dataShare(app))} />,
    ],
  }));
  return (
    <section class="card" aria-label="Applications">
      <h2>Applications</h2>
      {rows.length === 0 ? (
        <p class="quiet">
          There are no applications yet. An operator deploys one with <code>concordat app deploy</code>.
        </p>
      ) : (
        <Records titles={['Application', 'Status', 'Version', 'SHA-256 of the code', 'Data']} rows={rows} />
      )}
      <Unverified />
    </section>
  );
}

/** The view of all applications. They fit one page, because a swarm has at most 32. */
export function Apps() {
  const { last, refusal } = usePolled(askApps, undefined, SLOW_POLL_MS);
  return (
    <>
      <Unread what="the applications" refusal={refusal} isLoading={last === undefined} />
      {last && <AppList apps={last.answer.apps} />}
    </>
  );
}
