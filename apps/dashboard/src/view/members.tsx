import type { PageAnswer, SwarmStatus } from '../model/answers';
import type { FaultMargin } from '../model/fault-margin';
import { lookOf } from '../model/member-look';
import { grouped } from '../model/format';
import { Sign } from './glyph';
import { Link } from './link';
import type { Order } from './local';

/** The number of members that fit without scrolling. */
const UNSCROLLED_MAX = 10;

/** The properties of `Members`. */
export interface MembersProps {
  readonly status: SwarmStatus;
  readonly margin: FaultMargin;
  readonly suspects: ReadonlySet<string>;
  readonly local: PageAnswer['local'];
  readonly order: Order;
}

function nextText(name: string, { working, needed, missing }: FaultMargin): string {
  if (missing > 0) return working.includes(name) ? 'waiting for the others' : 'needed for a quorum';
  if (!working.includes(name)) return 'no change';
  return needed.has(name) ? 'decisions stop' : 'decisions continue';
}

/** A table of the members, with each member's status and the effect of its failure. */
export function Members({ status, margin, suspects, local, order }: MembersProps) {
  return (
    <section class="card members">
      <h2>Members</h2>
      <div class="scroller" {...(status.node_statuses.length > UNSCROLLED_MAX ? { tabIndex: 0 } : {})}>
        <table>
          <thead>
            <tr>
              <th scope="col">Name</th>
              <th scope="col">State</th>
              <th scope="col" class="number">
                Decided
              </th>
              <th scope="col">If it fails next</th>
              {local !== null && <th scope="col">Try it</th>}
            </tr>
          </thead>
          <tbody>
            {status.node_statuses.map((node) => {
              const { kind, label } = lookOf(node, suspects);
              const name = node.node_id;
              const runs = local?.members.find((member) => member.node_id === name)?.runs;
              const text = [
                node.is_leader && 'leads',
                (kind !== 'good' || !node.is_leader) && label,
                node.isolated && 'isolated',
              ]
                .filter((word) => word !== false)
                .join(', ');
              return (
                <tr key={name} class={kind}>
                  <th scope="row">{name}</th>
                  <td>
                    <Sign kind={node.is_leader && kind === 'good' ? 'leader' : kind} />
                    {text}
                    {(node.isolated || kind === 'proven' || kind === 'suspected') && (
                      <Link to={{ view: 'log', member: name }} class="why">
                        Why?<span class="hidden"> {name}</span>
                      </Link>
                    )}
                  </td>
                  <td class="number">{node.total_decisions === null ? 'unknown' : grouped(node.total_decisions)}</td>
                  <td class={margin.needed.has(name) && margin.missing === 0 ? 'next needed' : 'next'}>
                    {nextText(name, margin)}
                  </td>
                  {local !== null && (
                    <td class="button">
                      {runs !== undefined && (
                        <button type="button" onClick={() => order(runs ? { kill: name } : { start: name })}>
                          {runs ? 'Kill' : 'Start'}
                          <span class="hidden"> {name}</span>
                        </button>
                      )}
                    </td>
                  )}
                </tr>
              );
            })}
          </tbody>
        </table>
      </div>
    </section>
  );
}
