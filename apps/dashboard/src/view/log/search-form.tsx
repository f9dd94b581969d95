import type { ComponentChildren } from 'preact';
import { navigate } from '../../feed/place';

/** The names of the bounds of a period. The address has each as a day, or as a day with a minute. */
const BOUNDS = ['since', 'until'] as const;

interface FieldProps {
  readonly place: URLSearchParams;
  readonly name: string;
  readonly label: string;
}

/** A field for a search term. `options` are suggestions. */
export function TextField({ place, name, label, options }: FieldProps & { readonly options?: readonly string[] }) {
  return (
    <label>
      {label}
      <input
        name={name}
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        defaultValue={place.get(name) ?? ''}
        list={options && `${name}-options`}
      />
      {options && (
        <datalist id={`${name}-options`}>
          {options.map((option) => (
            <option key={option} value={option} />
          ))}
        </datalist>
      )}
    </label>
  );
}

/** A field with a fixed set of values, each with its title. The first is the default. */
export function ChoiceField({ place, name, label, titles }: FieldProps & { readonly titles: Record<string, string> }) {
  return (
    <label>
      {label}
      <select name={name}>
        {Object.entries(titles).map(([value, title]) => (
          <option key={value} value={value} selected={value === place.get(name)}>
            {title}
          </option>
        ))}
      </select>
    </label>
  );
}

function BoundField({ place, name, label }: FieldProps) {
  const [day = '', minute = ''] = (place.get(name) ?? '').split('T');
  return (
    <fieldset>
      <legend>{label} (UTC)</legend>
      <input type="date" name={name} aria-label={`${label} day`} defaultValue={day} />
      <input type="time" name={`${name}-minute`} aria-label={`${label} time, optional`} defaultValue={minute} />
    </fieldset>
  );
}

/** Returns the parameters of a form that are not empty. The search refuses a time without a day. */
function paramsOf(form: HTMLFormElement): Record<string, string> {
  const values = new Map([...new FormData(form)] as [string, string][]);
  for (const name of BOUNDS) {
    const minute = values.get(`${name}-minute`) ?? '';
    values.delete(`${name}-minute`);
    if (minute !== '') values.set(name, `${values.get(name) ?? ''}T${minute}`);
  }
  return Object.fromEntries([...values].filter(([, value]) => value !== ''));
}

interface SearchFormProps {
  readonly place: URLSearchParams;
  /** The names of the loggers between which the reader can choose. */
  readonly loggers: readonly string[];
  /** Called for a search that leaves the address as it is. */
  readonly onRepeat: () => void;
  readonly children: ComponentChildren;
}

/** A form whose fields are parameters of the address. It adds the period to the given fields. */
export function SearchForm({ place, loggers, onRepeat, children }: SearchFormProps) {
  const submit = (event: SubmitEvent & { readonly currentTarget: HTMLFormElement }): void => {
    event.preventDefault();
    const before = location.search;
    navigate({ view: place.get('view') ?? undefined, ...paramsOf(event.currentTarget) });
    if (location.search === before) onRepeat();
  };
  return (
    // The key resets the fields when a link or Back changes the address.
    <form key={place.toString()} class="search" role="search" onSubmit={submit}>
      {children}
      <BoundField place={place} name="since" label="From" />
      <BoundField place={place} name="until" label="To" />
      {loggers.length > 1 && (
        <ChoiceField
          {...{ place, name: 'logger', label: 'Logger' }}
          titles={{ '': 'Any', ...Object.fromEntries(loggers.map((name) => [name, name])) }}
        />
      )}
      <button type="submit" class="main">
        Search
      </button>
    </form>
  );
}
