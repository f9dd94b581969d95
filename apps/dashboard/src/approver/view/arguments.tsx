import { useMemo } from 'preact/hooks';
import { Readable } from '../../view/parts';
import {
  layOutArguments,
  rightToLeftRuns,
  type Row,
  type ShownText,
  shownText,
  type ShownValue,
} from '../model/shown-value';

/** Deeper values are not indented further, because a phone has no room. They state their level instead. */
const INDENTS_MAX = 6;

/** Draws text that somebody else wrote. The page's own words never have this frame and typeface. */
const Framed = ({ shown }: { readonly shown: ShownText }) => (
  <span class="quoted" translate={false}>
    <Readable {...shown} />
  </span>
);

export const Quoted = ({ text }: { readonly text: string }) => <Framed shown={shownText(text)} />;

function Name({ name }: Pick<Row, 'name'>) {
  if (typeof name === 'number') return <small>Item {name}</small>;
  if (name.text === '') return <em>Empty name</em>;
  return (
    <span class="field" translate={false}>
      <Readable {...name} />
    </span>
  );
}

function Rows({ rows, level }: { readonly rows: readonly Row[]; readonly level: number }) {
  return (
    <dl class={level > 1 && level <= INDENTS_MAX ? 'values nested' : 'values'}>
      {rows.map(({ name, value }, index) => (
        <div key={index}>
          <dt>
            <Name name={name} />
            <small>
              {value.type !== 'word' && value.type}
              {level > INDENTS_MAX && ` at level ${level}`}
            </small>
          </dt>
          <dd>
            <Value value={value} level={level + 1} />
          </dd>
        </div>
      ))}
    </dl>
  );
}

function Value({ value, level }: { readonly value: ShownValue; readonly level: number }) {
  if ('rows' in value) return <Rows rows={value.rows} level={level} />;
  return 'shown' in value ? <Framed shown={value.shown} /> : <em>{value.word}</em>;
}

/** Shows everything that a ticket's digest covers, except for its kind. */
export function Arguments({ resource, json }: { readonly resource: string; readonly json: string }) {
  return useMemo(() => {
    const { value, longTexts, hasRightToLeft, hasMarks } = layOutArguments(json);
    return (
      <>
        {'shown' in value && <h3>One {value.type}</h3>}
        <Value value={value} level={1} />
        {hasMarks && <p class="note">↵ ends a line. A mark such as ‹tab› stands for an invisible character.</p>}
        {longTexts.map(({ title, shown }) => (
          <div key={title} class="long">
            <h3>{title}</h3>
            <Framed shown={shown} />
          </div>
        ))}
        {(hasRightToLeft || rightToLeftRuns(resource) > 0) && (
          <p class="note">In every language, the first word is on the left, so that numbers cannot change places.</p>
        )}
      </>
    );
  }, [resource, json]);
}
