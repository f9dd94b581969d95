import { isServed, OLDEST_SERVED_PROTOCOL, PROTOCOL_VERSION } from '@concordat/protocol';
import { until } from '@concordat/until';
import { ROOT } from '../installed/empty-folder';
import { RELEASES, rootOf } from '../released/builds';
import { installed } from './acceptance';
import { Helm } from './deployments/helm';
import { healthyMembers } from './members';

const helm = new Helm('migration');
const release = RELEASES.findLast(({ protocol }) => !isServed(protocol)) as (typeof RELEASES)[number];

const protocols = async () => (await healthyMembers(helm)).map(({ protocol }) => protocol);

/** The command of this checkout makes no calls under the release's protocol. */
const rest = async (path: string, body?: object) => {
  const access = '--cacert identities/client/ca.pem -H "Authorization: Bearer $(cat token.txt)"';
  const json = body === undefined ? '' : `--json '${JSON.stringify(body)}'`;
  const text = await helm.terminal.run(
    `curl -sS --fail-with-body ${access} ${json} 'https://127.0.0.1:8002/api/v1/${path}'`,
  );
  return JSON.parse(text) as Record<string, unknown>;
};

describe(`a swarm of release ${release.version}`, () => {
  installed(helm, () => rootOf(release));

  it('is migrated by `helm upgrade` alone, with its id and data, and no member crashes', async () => {
    const { swarm_id: swarmId, node_statuses: members } = await rest('cluster/status');
    expect(members).toMatchObject(Array(4).fill({ protocol: release.protocol }) as object[]);
    await rest('state/put', { key: 'kept', value: 'before the migration' });
    const { proposal_id: decided } = await rest('propose?wait=true', { value: 'old decision' });

    helm.useRelease(ROOT);
    await helm.follow(helm.guide('Renew TLS certificates'));
    const exits = helm.terminal.start(
      `kubectl -n ${helm.namespace} get pods --watch -l app.kubernetes.io/component=member`,
    );
    await helm.follow(helm.guide('Upgrade'));
    await exits.stop();
    await helm.reconnect();

    expect(await protocols()).toEqual(Array<number>(4).fill(OLDEST_SERVED_PROTOCOL));
    expect(exits.out).toContain('Running');
    expect(exits.out).not.toMatch(/Error|CrashLoopBackOff/);
    expect(await rest('cluster/status')).toMatchObject({ swarm_id: swarmId });
    expect(await helm.operator('state get kept')).toContain('before the migration');
    expect(await helm.operator(`proposal get ${String(decided)}`)).toContain('old decision');
  });

  it('then switches to the newest protocol', async () => {
    await helm.follow(helm.guide('Switch the protocol'));
    await until('the new protocol', async () => (await protocols()).every((each) => each === PROTOCOL_VERSION));
    await helm.operator('state put after migration');
    expect(await helm.operator('state get after')).toContain('migration');
  });
});
