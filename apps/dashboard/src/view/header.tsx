import { useState } from 'preact/hooks';
import { currentTheme, isDark, setTheme } from '../feed/theme';
import type { PageState } from '../feed/store';
import { type View, VIEWS } from '../feed/views';
import { Link } from './link';

const CONNECTIONS = { connecting: 'connecting', connected: 'live', lost: 'not connected', locked: 'locked' };

interface HeaderProps {
  readonly state: PageState;
  readonly view: View;
}

/** The page header: the swarm's name, the views, and the state of the connection. */
export function Header({ state: { answer, connection, movedFrom }, view }: HeaderProps) {
  // The system's theme can change too, so the state only renders the header again after a choice.
  const [, setChosen] = useState<string>();
  const dark = isDark();
  const choose = (): void => {
    setTheme(dark ? 'light' : 'dark');
    setChosen(currentTheme());
  };
  return (
    <header class="top">
      <span class="brand">
        <img src="page/icon.svg" alt="" width="26" height="26" />
        Concordat
      </span>
      {answer?.status && (
        <span class="swarm">
          swarm <strong>{answer.status.swarm}</strong>
        </span>
      )}
      <span class={`connection ${connection}`}>
        {CONNECTIONS[connection]}
        {answer !== undefined && `, from ${answer.served_by}`}
        {movedFrom !== undefined && movedFrom !== answer?.served_by && `; ${movedFrom} stopped responding`}
      </span>
      <button type="button" class="theme" onClick={choose}>
        {dark ? 'Light' : 'Dark'}
      </button>
      <nav aria-label="Views">
        {VIEWS.map(({ name, title }) => (
          <Link key={name} to={name === 'swarm' ? {} : { view: name }} isCurrent={name === view}>
            {title}
          </Link>
        ))}
      </nav>
    </header>
  );
}
