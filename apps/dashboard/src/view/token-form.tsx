import { useState } from 'preact/hooks';
import { accessToken, keepAccessToken } from '../feed/requests';
import { visible } from '../model/state-text';

/** A browser refuses to send other characters in a header, so the server could never reject such a token. */
const SENDABLE = /^[\x21-\x7e\xa1-\xff]+$/;
const MALFORMED = 'This is not a valid token: it contains white space or a special character. Copy the token again.';
const REJECTED =
  'The server rejected this token. Enter the token itself, not its SHA-256 digest, or ask an operator for a new one.';

/** A form for the access token that the server requires. */
export function TokenForm({ forbidden }: { readonly forbidden: string | undefined }) {
  const rejection = forbidden === undefined ? REJECTED : `This token cannot open the page: ${visible(forbidden)}.`;
  // The form appears only after a refusal, so a stored token is one that the server rejected.
  const [problem, setProblem] = useState(accessToken() === undefined ? undefined : rejection);
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    const token = new FormData(event.currentTarget as HTMLFormElement).get('token');
    if (typeof token !== 'string' || !SENDABLE.test(token.trim())) {
      setProblem(MALFORMED);
      return;
    }
    keepAccessToken(token.trim());
    location.reload();
  };
  return (
    <form class="card token" onSubmit={submit}>
      {problem !== undefined && (
        <p class="refusal" role="alert">
          {problem}
        </p>
      )}
      <label>
        Access token <input name="token" type="password" autocomplete="off" required />
      </label>
      <button type="submit" class="main">
        Connect
      </button>
      <p class="hint">The token is stored only in this tab, until you close it.</p>
    </form>
  );
}
