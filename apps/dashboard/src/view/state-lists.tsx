import type { ClientNames } from '@concordat/shared-state/display-names';
import type { ComponentChildren } from 'preact';
import type { Claim, StateAnswer } from '../model/answers';
import { emptyText, type List, nextCursor } from '../model/state-pages';
import { bytesText, queueText, timeText, valueText } from '../model/state-text';
import { grouped } from '../model/format';
import { ClientLink } from './browsing';
import { Link } from './link';
import { UntrustedText } from './parts';
import { PlacePager } from './place-pager';

/** The properties of each list. */
export interface ListProps {
  readonly answer: StateAnswer;
  /** The place that `answer` belongs to. */
  readonly place: URLSearchParams;
}

function Card(props: ListProps & { list: List; title: string; isEmpty: boolean; children: ComponentChildren }) {
  const { list, title, isEmpty, answer, place, children } = props;
  return (
    <section class={`card ${list}`} aria-label={title}>
      <h2>{title}</h2>
      {isEmpty ? <p class="quiet">{emptyText(place, list)}</p> : children}
      <PlacePager what={list} place={place} name={`${list}_after`} filter="prefix" next={nextCursor(list, answer)} />
    </section>
  );
}

/** One page of keys. If the shared state has no keys, explains how to write one. */
export function Keys(props: ListProps) {
  const { keys, usage } = props.answer;
  if (usage.keys === 0 && keys.entries.length === 0)
    return (
      <section class="card keys" aria-label="Keys">
        <h2>Keys</h2>
        <p class="quiet">There are no keys yet. Write the first one:</p>
        <pre>concordat state put config/model large</pre>
      </section>
    );
  return (
    <Card {...props} list="keys" title="Keys" isEmpty={keys.entries.length === 0}>
      <table>
        <thead>
          <tr>
            <th scope="col">Key</th>
            <th scope="col">Value</th>
            <th scope="col" class="number detail">
              Size
            </th>
            <th scope="col" class="number detail">
              Revision
            </th>
            <th scope="col" class="number detail">
              Lease
            </th>
          </tr>
        </thead>
        <tbody>
          {keys.entries.map((entry) => (
            <tr key={entry.key}>
              <th scope="row">
                <Link to={{ view: 'state', key: entry.key }}>
                  <UntrustedText text={entry.key} />
                </Link>
              </th>
              <td>
                <UntrustedText text={valueText(entry)} />
              </td>
              <td class="number detail">{bytesText(entry.bytes)}</td>
              <td class="number detail">{entry.revision}</td>
              <td class="number detail">{entry.lease ?? '–'}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </Card>
  );
}

function ClaimLine({
  claim: { lease, owner, value, fence, left_ms: leftMs },
  names,
}: {
  readonly claim: Claim;
  readonly names: ClientNames | undefined;
}) {
  return (
    <li class={fence === null ? 'claim' : 'claim holds'}>
      <span class="certainty">{fence === null ? 'waits' : 'holds'}</span>
      <div>
        {value !== '' && <UntrustedText text={value} />}
        <p class="facts client" title={owner}>
          {fence !== null && `fence ${fence}, `}lease {lease} (<ClientLink id={owner} names={names} />
          ), {timeText(leftMs)} left
        </p>
      </div>
    </li>
  );
}

/** One page of locks, each with its holders and waiters in queue order. */
export function Locks(props: ListProps) {
  const { locks } = props.answer.locks;
  return (
    <Card {...props} list="locks" title="Locks" isEmpty={locks.length === 0}>
      <ul>
        {locks.map((lock) => (
          <li key={lock.name}>
            <h3>
              <UntrustedText text={lock.name} />
            </h3>
            <ol>
              {[...lock.holders, ...lock.waiters].map((claim) => (
                <ClaimLine key={claim.lease} claim={claim} names={props.answer.names} />
              ))}
            </ol>
            {queueText(lock) !== '' && <p class="facts">{queueText(lock)}</p>}
          </li>
        ))}
      </ul>
    </Card>
  );
}

/** One page of leases. */
export function Leases(props: ListProps) {
  const { leases } = props.answer.leases;
  return (
    <Card {...props} list="leases" title="Leases" isEmpty={leases.length === 0}>
      <table>
        <thead>
          <tr>
            <th scope="col">Lease</th>
            <th scope="col">Owner</th>
            <th scope="col">Time left</th>
            <th scope="col" class="number detail">
              Keys, locks
            </th>
          </tr>
        </thead>
        <tbody>
          {leases.map(({ lease, owner, ttl_ms: ttlMs, left_ms: leftMs, attached }) => (
            <tr key={lease}>
              <th scope="row">{lease}</th>
              <td title={owner} class="client">
                <ClientLink id={owner} names={props.answer.names} />
              </td>
              <td>
                {timeText(leftMs)} <span class="facts">of {timeText(ttlMs)}</span>
              </td>
              <td class="number detail">{grouped(attached)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </Card>
  );
}
