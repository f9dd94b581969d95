import {
  describeEvent,
  type EntryDescription,
  loggedTicketIn,
  type LogEntry,
  threatIn,
  ticketNoteIn,
} from '@concordat/audit-log';
import type { ClientNames } from '@concordat/shared-state/display-names';
import { changeTitle } from '../../model/change-text';
import { utcText } from '../../model/format';
import { visible } from '../../model/state-text';
import { Link } from '../link';
import { Readable } from '../parts';

/** A list shows the first 400 characters of a description. The entry's own view has all. */
const LISTED_START = /^(.{400}).+$/su;

const describeChange = (change: Readonly<Record<string, unknown>>): string =>
  `${changeTitle(change as Parameters<typeof changeTitle>[0])}: ${JSON.stringify(change)}`;

/** Describes an entry as `concordat audit log search` does. */
export const descriptionOf = ({ event }: LogEntry, names: ClientNames = {}): EntryDescription =>
  describeEvent(event, names, describeChange);

/** Returns the class that colours an entry's label, as the overview colours threats and responses. */
function toneOf({ event }: LogEntry, about: string): string {
  if (about === 'proof') return 'proven';
  if (about === 'threat') return threatIn(event)?.certainty === 'proven' ? 'proven' : 'suspected';
  return about === 'countermeasure' || about === 'override' ? 'answer' : '';
}

/** A time in UTC. */
export const Time = ({ ms }: { readonly ms: number }) => <time dateTime={new Date(ms).toJSON()}>{utcText(ms)}</time>;

interface EntryListProps {
  readonly entries: readonly LogEntry[];
  readonly names: ClientNames | undefined;
  readonly logger: string;
  /** The index of the entry that the page shows. */
  readonly current?: number;
}

/** Lists entries of the audit log, each with a link to its own view. */
export function EntryList({ entries, names, logger, current }: EntryListProps) {
  // Only some entries of a ticket have the names of its clients.
  const known = Object.assign({}, ...entries.map(({ event }) => ticketNoteIn(event)?.names), names) as ClientNames;
  return (
    <ol class="entries">
      {entries.map((entry) => {
        const { index, at } = entry;
        const { about, what } = descriptionOf(entry, known);
        const key = loggedTicketIn(entry)?.ticket?.key;
        const shown = (key === undefined ? what : `${what}, with the key ${key}`).replace(LISTED_START, '$1…');
        return (
          <li key={index} class={toneOf(entry, about)}>
            <span class="facts">
              <Time ms={at} />
            </span>
            <span class="certainty">{visible(about)}</span>
            <Link to={{ view: 'log', entry: String(index), logger }} isCurrent={index === current}>
              <Readable text={visible(shown)} />
            </Link>
          </li>
        );
      })}
    </ol>
  );
}
