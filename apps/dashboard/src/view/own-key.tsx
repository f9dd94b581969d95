import { errorMessage } from '@concordat/protocol';
import { useEffect, useState } from 'preact/hooks';
import { createKey, keptKey } from '../feed/own-key';
import { ask } from '../feed/requests';
import { visible } from '../model/state-text';
import type { Voter } from '../voter';

interface Opened {
  readonly voter?: Voter | undefined;
  readonly failure?: string;
  readonly isOpening?: true;
}

/** This browser's voting key, if it has one. */
export type OwnKey = Opened & { readonly create: () => void };

async function open(isWanted: boolean): Promise<Voter | undefined> {
  if (isWanted) createKey(localStorage);
  const seed = keptKey(localStorage);
  return seed && (await import('../voter')).openVoter(ask, seed);
}

export function useOwnKey(): OwnKey {
  const [opened, setOpened] = useState<Opened>({ isOpening: true });
  const load = (isWanted: boolean): void =>
    void open(isWanted).then(
      (voter) => setOpened({ voter }),
      (thrown: unknown) => setOpened({ failure: errorMessage(thrown) }),
    );
  useEffect(() => load(false), []);
  return { ...opened, create: () => load(true) };
}

function Content({ voter, failure, isOpening, create }: OwnKey) {
  if (isOpening) return <p class="quiet">Loading the key…</p>;
  if (failure !== undefined)
    return (
      <p role="alert">
        You cannot vote here: {visible(failure)}. Reload the page, or vote with <code>concordat ticket vote</code>.
      </p>
    );
  if (voter === undefined)
    return (
      <>
        <p>
          To vote here, you need a key that a policy lists as an approver. This browser has no key for {location.origin}
          .
        </p>
        <div class="row">
          <button type="button" class="main" onClick={create}>
            Create a key
          </button>
        </div>
      </>
    );
  return (
    <>
      <p>
        Ask an operator to add this client id to the <code>approvers</code> of a policy:
      </p>
      <pre class="whole">{voter.id}</pre>
      <p class="hint">
        The key stays in this browser's local storage for {location.origin}, and is never sent. A live page at another
        address uses another key. Clearing this site's data deletes the key.
      </p>
    </>
  );
}

/** A card that shows the user's client id and explains where the key is stored. */
export function OwnKeyCard(key: OwnKey) {
  return (
    <section class="card own-key" aria-label="Your key">
      <h2>Your key</h2>
      <Content {...key} />
      {!isSecureContext && (
        <p class="refusal">
          This page was loaded without HTTPS: an attacker on the network could modify it and steal the key.
        </p>
      )}
    </section>
  );
}
