import type { ComponentChildren } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { Readable } from './parts';

interface WholeValueProps {
  readonly title: string;
  /** The untrusted text, as it is stored. */
  readonly text: string;
  /** Returns the text to display, without invisible characters. */
  readonly show: (text: string) => string;
  /** The name of the downloaded file. */
  readonly file: string;
  /** Further links. */
  readonly children?: ComponentChildren;
}

function Download({ text, file }: Pick<WholeValueProps, 'text' | 'file'>) {
  // With this type, a browser never displays the text as a document of this origin.
  const url = useMemo(() => URL.createObjectURL(new Blob([text], { type: 'application/octet-stream' })), [text]);
  useEffect(() => () => URL.revokeObjectURL(url), [url]);
  return (
    <a href={url} download={file}>
      Download
    </a>
  );
}

function Copy({ text }: Pick<WholeValueProps, 'text'>) {
  const [outcome, setOutcome] = useState<{ readonly text: string; readonly label: string }>();
  // Browsers offer the clipboard only over HTTPS and on the same machine.
  if (!isSecureContext) return null;
  const copy = (): void =>
    void navigator.clipboard.writeText(text).then(
      () => setOutcome({ text, label: 'Copied' }),
      () => setOutcome({ text, label: 'The browser refused to copy' }),
    );
  return (
    <button type="button" aria-live="polite" onClick={copy}>
      {outcome?.text === text ? outcome.label : 'Copy'}
    </button>
  );
}

/** A card with a long untrusted text in full. A copy and a download contain the stored text, without any marks. */
export function WholeValue({ title, text, show, file, children }: WholeValueProps) {
  // The page renders several times per second, and must not prepare a long text each time.
  const shown = useMemo(() => show(text), [show, text]);
  const content = useMemo(() => <Readable text={shown} />, [shown]);
  return (
    <section class="card" aria-label={title}>
      <div class="row actions">
        <h2>{title}</h2>
        {children}
        <Download text={text} file={file} />
        <Copy text={text} />
      </div>
      {text === '' ? (
        <p class="quiet">The value is empty.</p>
      ) : (
        <pre class="whole value" translate={false}>
          {content}
        </pre>
      )}
      {shown.includes('‹') && (
        <p class="hint">Marks such as ‹tab› and ‹U+202E› stand for characters that are hard to see.</p>
      )}
    </section>
  );
}
