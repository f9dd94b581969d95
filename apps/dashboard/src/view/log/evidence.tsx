import { ask, Refused } from '../../feed/requests';
import { useLoaded } from '../../feed/use-loaded';
import { visible, visibleJson } from '../../model/state-text';
import { Records } from '../browsing';
import { Sign } from '../glyph';
import { LoadState } from './load-state';

const TITLES = ['Signed message', 'View', 'Sequence', 'Digest'];

/** Evidence of misbehaviour, which the browser fetches from a member and verifies. */
export function Evidence({ id }: { readonly id: string }) {
  const loaded = useLoaded(async () => (await import('../../verify/verify')).verifyEvidence(id, ask), [id]);
  const { value: verdict, failure } = loaded;
  if (failure instanceof Refused && failure.code === 'UNKNOWN_EVIDENCE')
    return (
      <p class="caveat">
        The member that responded does not store the evidence <code>{id}</code>. The logger verified it before it wrote
        the entry of the kind proof.
      </p>
    );
  if (verdict === undefined) return <LoadState what="the evidence" loaded={loaded} />;
  if (!verdict.holds) return <p class="verdict bad">The evidence is invalid: {visible(verdict.reason)}.</p>;
  const { evidence } = verdict;
  const fault =
    evidence.kind === 'equivocation'
      ? 'two messages that contradict each other'
      : `a NEW-VIEW for view ${evidence.view} that contradicts the messages it cites`;
  return (
    <>
      <p class="verdict">
        <Sign kind="good" />
        Your browser verified that {evidence.accused} signed {fault}, in epoch {evidence.epoch}.
      </p>
      {evidence.kind === 'equivocation' && (
        <Records
          titles={TITLES}
          rows={evidence.statements.map(({ message, view, sequence, digest, signature }) => ({
            key: signature,
            cells: [message, view, sequence, <code>{digest}</code>],
          }))}
        />
      )}
      <details>
        <summary>Full evidence</summary>
        <pre tabIndex={0}>{visibleJson(JSON.stringify(evidence, null, 2))}</pre>
      </details>
    </>
  );
}
