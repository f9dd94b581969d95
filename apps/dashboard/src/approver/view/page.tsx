import { isPasskeyOrigin } from '@concordat/shared-state';
import { browserSupportsWebAuthn } from '@simplewebauthn/browser';
import { useLayoutEffect, useState } from 'preact/hooks';
import { OnProblem } from '../feed/hooks';
import type { Session } from '../feed/session';
import { atLocalhost, routeAt } from '../model/address';
import { type Problem, PROBLEMS } from '../model/problems';
import { Code, Enrolment, SignIn } from './entrance';
import { InboxScreen } from './inbox';
import { Title } from './parts';
import { TicketScreen } from './ticket';

function Unusable({ problem }: { readonly problem: Problem }) {
  const [title, advice] = PROBLEMS[problem];
  const local = atLocalhost(location.href);
  return (
    <section class="card welcome">
      <Title>{title}</Title>
      {local === undefined ? (
        <p>{advice}</p>
      ) : (
        <a class="button primary" href={local}>
          Continue at localhost
        </a>
      )}
    </section>
  );
}

export function Page() {
  const [fragment, setFragment] = useState(location.hash);
  const [{ session, cause }, setAccess] = useState<{ session?: Session; cause?: Problem }>({});
  useLayoutEffect(() => addEventListener('hashchange', () => setFragment(location.hash)), []);
  const route = routeAt(fragment);

  /** An invitation stays in the address until it is spent, so that "Open in browser" and a reload keep it. */
  function leaveInvitation(next: string): void {
    history.replaceState(null, '', `${location.pathname}${next}`);
    setFragment(next);
  }

  function onEnrolled(opened: Session): void {
    leaveInvitation('#code');
    setAccess({ session: opened });
  }

  function onProblem(problem: Problem): void {
    const isSpent = problem.startsWith('invitation_');
    if (isSpent) leaveInvitation('');
    if (isSpent || problem === 'session_ended' || problem === 'revoked') setAccess({ cause: problem });
  }

  function screen() {
    if (!isPasskeyOrigin(location.origin)) return <Unusable problem="wrong_address" />;
    if (!browserSupportsWebAuthn()) return <Unusable problem="no_passkeys" />;
    if (route.screen === 'invitation')
      return <Enrolment key={fragment} invitation={route.invitation} onSession={onEnrolled} />;
    if (session === undefined) return <SignIn cause={cause} onSession={(opened) => setAccess({ session: opened })} />;
    if (route.screen === 'ticket') return <TicketScreen key={route.id} session={session} id={route.id} />;
    return route.screen === 'code' ? <Code session={session} /> : <InboxScreen session={session} />;
  }

  return (
    <OnProblem.Provider value={onProblem}>
      <header>
        <strong>
          <img src="/approve/icon.svg" alt="" width={24} height={24} />
          Approvals
        </strong>
        {session !== undefined &&
          (route.screen === 'list' ? <a href="#code">My code</a> : <a href="#">All requests</a>)}
      </header>
      <main>{screen()}</main>
    </OnProblem.Provider>
  );
}
