import { ask } from '../../feed/requests';
import { useLoaded } from '../../feed/use-loaded';
import type { EntryProofAnswer } from '../../model/answers';
import { grouped } from '../../model/format';
import { visible, visibleJson } from '../../model/state-text';
import { Sign } from '../glyph';
import { Fact, Readable } from '../parts';
import { LoadState } from './load-state';

interface EntryProofProps {
  readonly index: number;
  readonly answer: EntryProofAnswer;
}

/** Verifies an entry's proof in the browser, and shows the result. */
export function EntryProof({ index, answer }: EntryProofProps) {
  const loaded = useLoaded(async () => (await import('../../verify/verify')).verifyLogged(index, answer, ask), [index]);
  const { value: verdict } = loaded;
  if (verdict === undefined) return <LoadState what="the proof" loaded={loaded} />;
  if (!verdict.holds)
    return (
      <p class="verdict bad" role="alert">
        <Sign kind="proven" />
        The proof is invalid: {visible(verdict.reason)}. Do not trust this entry.
      </p>
    );
  const { log, size, root, swarmId, isWitnessed, hasSignedTicket } = verdict;
  return (
    <>
      <p class="verdict" role="status">
        <Sign kind="good" />
        The proof is valid. Your browser verified that this entry is in the log that {log} signed
        {hasSignedTicket && ', and that the members signed its ticket'}.
      </p>
      {!isWitnessed && <p class="caveat">The members have not recorded a head of the log that covers this entry.</p>}
      <details>
        <summary>Details of the proof</summary>
        <dl>
          <Fact name="Log">
            {grouped(size)} entries{isWitnessed && ', as recorded by the members'}
          </Fact>
          <Fact name="Root">
            <code>{root}</code>
          </Fact>
          <Fact name="Swarm">
            <code>{swarmId}</code>
          </Fact>
        </dl>
        <p class="hint">
          This check trusts the genesis and the members' head from this server. Compare the swarm id with the one you
          expect. <code>concordat audit log prove {index}</code> can ask several members.
        </p>
        <pre tabIndex={0}>
          <Readable text={visibleJson(JSON.stringify(answer.proof, null, 2))} />
        </pre>
      </details>
    </>
  );
}
