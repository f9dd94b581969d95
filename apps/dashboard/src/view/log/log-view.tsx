import { usePlace } from '../../feed/use-place';
import type { PageAnswer } from '../../model/answers';
import type { LogSearch } from '../../model/log-search';
import { Entry } from './entry';
import { EntryList } from './entry-list';
import { ChoiceField, TextField } from './search-form';
import { SearchResults } from './search-results';

const KIND_TITLES = {
  events: 'All but decisions',
  threat: 'Threats',
  proof: 'Proofs of misbehaviour',
  response: 'Responses to threats',
  change: 'Changes of access and rules',
  ticket: 'Steps of tickets',
  finished: 'Finished tickets',
  arguments: 'Large arguments',
  decision: 'Decisions',
  gap: 'Gaps',
  all: 'Every entry',
} satisfies Record<LogSearch['kind'], string>;

/** The parameters that only links set. The form shows them, so that the reader can remove them. */
const LINKED_FIELDS = { cause: 'Threat or proof', ticket: 'Ticket id', key: 'Ticket key' };

/** The view of the audit log: a search, or one entry. */
export function LogView({ answer }: { readonly answer: PageAnswer }) {
  const place = usePlace();
  const entry = place.get('entry');
  if (entry !== null) return <Entry key={place.toString()} index={entry} logger={place.get('logger') ?? undefined} />;
  const members = answer.status?.node_statuses.map(({ node_id: name }) => name) ?? [];
  return (
    <SearchResults
      title="Audit log"
      answer={answer}
      none="No entry matches. Names must be written in full, and are case-sensitive."
      list={({ entries, names }, logger) => <EntryList entries={entries} names={names} logger={logger} />}
    >
      <ChoiceField place={place} name="kind" label="Kind" titles={KIND_TITLES} />
      <TextField place={place} name="member" label="Member" options={members} />
      <TextField place={place} name="person" label="Person or agent" />
      {Object.entries(LINKED_FIELDS).map(
        ([name, label]) => place.has(name) && <TextField key={name} place={place} name={name} label={label} />,
      )}
    </SearchResults>
  );
}
