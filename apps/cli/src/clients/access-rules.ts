import { type SwarmClients } from '@concordat/client';
import { type StateClient } from '@concordat/client/internal';
import { POOL, type Resource, SHARE_NAMES } from '@concordat/shared-state';
import { cellText, EXIT, usageError, type ExitCode } from '@concordat/tooling';
import { type Session } from '../session';
import { type OfflineOptions, withRead, withSwarm, withWrite } from '../state/connection';
import { rulesText, sharesText } from './quota-text';
import { type UnadmittedKey, unadmittedKeys, unadmittedText } from './unadmitted-keys';

export interface QuotaOptions extends OfflineOptions, Readonly<Partial<Record<Resource, number | 'default'>>> {
  readonly pool?: boolean;
  readonly defaults?: 'on' | 'off';
  readonly ownersByParty?: 'on' | 'off';
}

export interface CloseOptions extends OfflineOptions {
  readonly dryRun?: boolean;
}

/** Changes the operators' rules for clients, and prints all of them. */
export async function setRules(
  changed: Parameters<SwarmClients['setAccess']>[0],
  options: OfflineOptions,
  session: Session,
): Promise<ExitCode> {
  const { timeoutMs } = options;
  const rules = await withWrite(
    options,
    session,
    ({ clients }) => clients.setAccess(changed, { timeoutMs }),
    'operator',
  );
  session.output.result(rules, () => rulesText(rules));
  return EXIT.done;
}

/** Runs `concordat client close`. */
export async function close(options: CloseOptions, session: Session): Promise<ExitCode> {
  const { dryRun = false, out, timeoutMs } = options;
  const find = (swarm: StateClient): Promise<UnadmittedKey[]> => unadmittedKeys(swarm, { timeoutMs });
  const unadmitted =
    dryRun || out !== undefined
      ? await withRead(options, session, find)
      : await withSwarm(options, session, find, 'operator');
  const lines = unadmitted.map((key) => `a closed swarm refuses ${unadmittedText(key)}.`);
  if (dryRun) {
    session.output.result(
      { unadmitted },
      () => lines.join('\n') || 'closing affects no key in a policy, a namespace or an application',
    );
    return EXIT.done;
  }
  for (const line of lines) session.output.warning(line);
  return setRules({ closed: true }, options, session);
}

async function showShares(party: string | undefined, options: QuotaOptions, session: Session): Promise<ExitCode> {
  if (options.out !== undefined) throw usageError('--out requires a change, such as --keys 1000.');
  const all = await withRead(options, session, ({ clients }) => clients.quotas({}, { timeoutMs: options.timeoutMs }));
  const quotas = all.quotas.filter(({ holder }) => party === undefined || holder === party);
  if (quotas.length === 0)
    throw usageError(
      `there is no party '${cellText(party)}'. The shares are: ${cellText(all.quotas.map(({ holder }) => holder))}. \`concordat client show\` shows a client's quota.`,
    );
  session.output.result({ ...all, quotas }, () => `${rulesText(all)}\n${sharesText(quotas)}`);
  return EXIT.done;
}

/** Runs `concordat client quota`. */
export async function quota(named: string | undefined, options: QuotaOptions, session: Session): Promise<ExitCode> {
  const { pool = false, defaults, ownersByParty, timeoutMs } = options;
  if (pool && named !== undefined) throw usageError('pass either a party or --pool, not both.');
  const party = pool ? POOL : named;
  const changed = SHARE_NAMES.filter((name) => options[name] !== undefined);
  if ((defaults ?? ownersByParty) !== undefined) {
    const rule =
      defaults === undefined ? '--owners-by-party applies to all parties' : '--defaults applies to all shares';
    if (party !== undefined || changed.length > 0)
      throw usageError(`${rule}: pass it without a party and without limits.`);
    const rules = {
      ...(defaults !== undefined && { default_shares: defaults === 'on' }),
      ...(ownersByParty !== undefined && { owners_by_party: ownersByParty === 'on' }),
    };
    return setRules(rules, options, session);
  }
  if (changed.length === 0) return showShares(party, options, session);
  if (party === undefined) throw usageError('specify the party whose share changes, or --pool.');
  const limits = Object.fromEntries(changed.map((name) => [name, options[name] === 'default' ? null : options[name]]));
  const quotas = await withWrite(
    options,
    session,
    ({ clients }) => clients.setShare(party, limits, { timeoutMs }),
    'operator',
  );
  session.output.result({ quotas }, () => sharesText(quotas));
  return EXIT.done;
}
