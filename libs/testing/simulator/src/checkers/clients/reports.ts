import { ZERO_DIGEST } from '@concordat/protocol';
import { POOL, QUOTA_NAMES, type QuotaReport, type Resource, type StateView } from '@concordat/shared-state';
import type { Census } from './census';
import type { ClientModel, Findings } from './model';
import { quotaOf, shareOf } from './shares';

/** Returns what a node reports about clients, and the keys that it shows to each restricted one. */
export function reportsOf(view: StateView): object {
  const { clients } = view.clients.list({});
  const reads = [{ op: 'list', prefix: '', keys_only: true }] as const;
  const questions = clients
    .filter(({ role }) => role === 'restricted')
    .map(({ id }) => ({ nonce: ZERO_DIGEST, reads, reader: id }));
  return {
    rules: view.clients.rules,
    clients,
    quotas: [undefined, ...clients].map((client) => view.clients.quotas(client, 0)),
    lists: questions.flatMap((question) => view.evaluate([question])).map(({ results }) => results),
  };
}

/** Compares the rules, records, limits and balances that a state reports with the model and the census. */
export function checkReports(model: ClientModel, findings: Findings, { clients }: StateView, census: Census): void {
  const check = (holder: string, report: QuotaReport | undefined, contains: (account: string) => boolean): void =>
    findings.expect('client-balance', `the balance of ${holder}`, report?.used, census.sum(contains));
  const checkMax = (report: QuotaReport | undefined, maxOf: (resource: Resource) => number): void => {
    for (const resource of QUOTA_NAMES)
      findings.expect(
        'client-shares',
        `the limit of ${resource} of ${report?.holder ?? ''}`,
        report?.max[resource] ?? Infinity,
        maxOf(resource),
      );
  };
  findings.expect('client-shares', 'the record of rules', clients.rules, model.rules);
  const shares = clients.quotas();
  for (const holder of [...model.parties, POOL]) {
    const report = shares.find((each) => each.holder === holder);
    check(holder, report, (account) => (model.partyOf(account) ?? POOL) === holder);
    checkMax(report, (resource) => shareOf(model, census, holder, resource));
  }
  for (const [keyId, id] of model.laterKeys)
    findings.expect('client-replacement', `the client of the key ${keyId}`, clients.get(keyId)?.id, id);
  const { runs } = model.memory;
  for (const [id, client] of model.clients) {
    findings.expect('client-admission', `the record of ${id}`, clients.get(id), client);
    for (const lease of [1, Infinity])
      findings.expect(
        'client-access',
        `whether ${id} may send keep-alives for lease ${lease}`,
        clients.mayRenew({ id: lease, owner: id }, model.time),
        model.refusalOf(client.key_id ?? id, false) === undefined && lease > (client.replaced_at ?? 0),
      );
    const [report] = clients.quotas(client, model.time);
    check(id, report, (account) => account === id);
    findings.expect(
      'client-balance',
      `the number of remembered keys of ${id}`,
      report?.forecast?.remembered_keys ?? 0,
      runs.filter(({ account }) => account === id).length,
    );
    if (client.state !== 'admitted' || !model.parties.includes(client.party)) continue;
    findings.expect(
      'client-admission',
      `the client ${client.party}/${client.name}`,
      clients.get(`${client.party}/${client.name}`)?.id,
      id,
    );
    checkMax(report, (resource) => quotaOf(model, census, id, resource));
  }
}
