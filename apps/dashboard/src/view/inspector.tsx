import { errorMessage } from '@concordat/protocol';
import { useEffect, useRef, useState } from 'preact/hooks';
import { ask } from '../feed/requests';
import { visible, visibleJson } from '../model/state-text';
import { Sign } from './glyph';
import { Readable } from './parts';

type Verdict = Awaited<ReturnType<typeof check>>;

async function check(id: string) {
  const [answer, { verify }] = await Promise.all([
    ask('get_page_proposal', { proposal_id: id }),
    import('../verify/verify'),
  ]);
  if (answer.status !== 'decided') throw new Error(`the proposal has the status ${answer.status}, and no certificate`);
  return { decision: answer, ...(await verify(answer.certificate, ask)) };
}

function Proof({ decision, verdict, tookMs }: Verdict) {
  const certificate: Readonly<Record<string, unknown>> = decision.certificate;
  // Show the value exactly as it was proposed, because parsing it in JavaScript may lose data.
  const valueText = verdict.holds ? verdict.value_text : undefined;
  return (
    <>
      <p class={`verdict ${verdict.holds ? 'good' : 'bad'}`} role="status">
        <Sign kind={verdict.holds ? 'good' : 'proven'} />
        {verdict.holds
          ? `The certificate is valid. Your browser verified every signature in ${Math.max(1, Math.round(tookMs))} ms.`
          : `The certificate is invalid: ${visible(verdict.reason)}`}
      </p>
      <h3>Value</h3>
      <pre tabIndex={0}>
        <Readable text={visibleJson(valueText ?? JSON.stringify(decision.decided_value ?? null, null, 2))} />
      </pre>
      {verdict.holds && (
        <dl>
          <dt>Signed by</dt>
          <dd>{verdict.committed_by.join(', ')}</dd>
          <dt>Position</dt>
          <dd>
            batch #{verdict.sequence}, view {verdict.view}
          </dd>
          <dt>Quorum</dt>
          <dd>
            {verdict.weight} votes, {verdict.quorum_weight} required
          </dd>
        </dl>
      )}
      <dl>
        <dt>Swarm</dt>
        <dd>
          <code>{String(certificate['swarm_id'])}</code>
        </dd>
      </dl>
      <p class="hint">
        This check trusts the genesis from this server. If the swarm id above is the one you expect, the decision cannot
        be forged. <code>concordat verify</code> runs the same check offline.
      </p>
      <details>
        <summary>Full certificate</summary>
        <pre tabIndex={0}>{visibleJson(JSON.stringify(certificate, null, 2))}</pre>
      </details>
    </>
  );
}

/** A dialog that shows a decision and verifies its certificate in the browser. */
export function Inspector({ proposalId, onClose }: { readonly proposalId: string; readonly onClose: () => void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [checked, setChecked] = useState<Verdict>();
  const [failure, setFailure] = useState<string>();
  useEffect(() => {
    dialog.current?.showModal();
    check(proposalId).then(setChecked, (thrown: unknown) => setFailure(errorMessage(thrown)));
  }, [proposalId]);
  return (
    <dialog ref={dialog} onClose={onClose} aria-labelledby="inspected">
      <header>
        <h2 id="inspected">
          Decision <code class="client">{visible(proposalId)}</code>
        </h2>
        <button type="button" onClick={() => dialog.current?.close()}>
          Close
        </button>
      </header>
      {failure !== undefined && <p class="verdict bad">The certificate cannot be verified now: {visible(failure)}</p>}
      {checked === undefined && failure === undefined && <p class="quiet">Verifying signatures…</p>}
      {checked !== undefined && <Proof {...checked} />}
    </dialog>
  );
}
