import type { AnswerOf } from '@concordat/api';
import { enrolmentCode } from '@concordat/shared-state';
import { useRef } from 'preact/hooks';
import { Whole } from '../../view/parts';
import { useLoaded, useTask } from '../feed/hooks';
import { type CreatedPasskey, createPasskey, enrol, signIn } from '../feed/passkey';
import { readPolicies } from '../feed/reads';
import { serverWith } from '../feed/server';
import type { Session } from '../feed/session';
import { type Problem, problemOf } from '../model/problems';
import { isApprover } from '../model/standing';
import { Button, Notice, Pending, ProblemNotice, Title } from './parts';

/** A challenge is fetched before the tap, and replaced long before it expires. */
const CHALLENGE_EVERY_MS = 60_000;
const POLICIES_EVERY_MS = 3_000;

type Offer = AnswerOf<'check_invitation'>;

interface EntranceProps {
  readonly onSession: (session: Session) => void;
}

export function SignIn({ cause, onSession }: EntranceProps & { readonly cause: Problem | undefined }) {
  const { value, problem, reload } = useLoaded(() => serverWith()('begin_sign_in', {}), CHALLENGE_EVERY_MS);
  const task = useTask();
  async function start(challenge: NonNullable<typeof value>): Promise<void> {
    try {
      onSession(await signIn(challenge));
    } catch (thrown) {
      reload(undefined);
      throw thrown;
    }
  }
  return (
    <section class="card welcome">
      <Title>See what needs your approval</Title>
      <p>Sign in with your passkey. Your device asks for your fingerprint, face or PIN. This approves nothing yet.</p>
      <ProblemNotice problem={problem ?? task.problem ?? cause} />
      <Button isBusy={task.isBusy || value === undefined} onTap={() => value && task.run(() => start(value))}>
        Sign in
      </Button>
      <p class="note">If you have no passkey, or have lost it, ask your administrator for an invitation.</p>
    </section>
  );
}

export function Enrolment({ invitation, onSession }: EntranceProps & { readonly invitation: string }) {
  // A retry sends the same passkey again. A second passkey could overwrite one that the swarm has already admitted.
  const created = useRef<CreatedPasskey>(undefined);
  const { value, problem, reload } = useLoaded<Offer>(
    async (last) =>
      (created.current && last) ?? serverWith()('check_invitation', { invitation, origin: location.origin }),
    CHALLENGE_EVERY_MS,
  );
  const task = useTask();
  async function start(offer: Offer): Promise<void> {
    created.current ??= await createPasskey(offer);
    // A check that is still on its way could report this enrolment as another use of the invitation.
    reload(offer);
    try {
      onSession(await enrol(invitation, created.current));
    } catch (thrown) {
      if (['too_slow', 'unknown_passkey', 'unsuitable_device'].includes(problemOf(thrown))) {
        created.current = undefined;
        reload(undefined);
      }
      throw thrown;
    }
  }
  return (
    <section class="card welcome">
      <Title>You are invited to approve requests</Title>
      {value === undefined ? (
        <Pending problem={problem} />
      ) : (
        <>
          <p>
            This invitation is for{' '}
            <strong>
              <Whole text={value.name} />
            </strong>
            .
          </p>
          <p>
            You approve with a passkey: your device asks for your fingerprint, face or PIN. There is no password to
            remember.
          </p>
          <ProblemNotice problem={problem ?? task.problem} />
          <Button isBusy={task.isBusy} onTap={() => task.run(() => start(value))}>
            {created.current === undefined || task.isBusy ? 'Create passkey' : 'Try again'}
          </Button>
        </>
      )}
    </section>
  );
}

export function Code({ session }: { readonly session: Session }) {
  const { value: policies = [], problem } = useLoaded(() => readPolicies(session), POLICIES_EVERY_MS);
  return (
    <section class="card welcome">
      <Title>Your passkey is ready</Title>
      <p>
        This is the code of{' '}
        <strong>
          <Whole text={session.name} />
        </strong>
        :
      </p>
      <p class="code" translate={false}>
        {enrolmentCode(session.id)}
      </p>
      <div class="stack" role="status">
        {isApprover(policies, session.id) ? (
          <>
            <Notice tone="good" title="You are an approver">
              Your administrator has added your passkey.
            </Notice>
            <a class="button primary" href="#">
              See my requests
            </a>
          </>
        ) : (
          <Notice tone="plain" title="One step is left">
            Read this code to your administrator, in person or on a call. It shows that this passkey is yours. You can
            approve requests once they have added it.
          </Notice>
        )}
      </div>
      <ProblemNotice problem={problem} />
      <p class="note">The code is not secret. To find it again, sign in and tap “My code”.</p>
    </section>
  );
}
