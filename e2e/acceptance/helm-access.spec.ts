import { until } from '@concordat/until';
import { ROOT } from '../installed/empty-folder';
import { NEWEST_RELEASE, rootOf } from '../released/builds';
import { Helm } from './deployments/helm';

// This suite is short, and runs alone: node e2e/acceptance/run.mjs helm-access

const READS = [
  ...[0, 1, 2, 3].map((index) => [`node-${index}`, 8002, '/api/v1/cluster/status'] as const),
  ['orchestrator', 8100, '/api/v1/protection'],
  ['security-monitor', 8101, '/api/v1/threats'],
  ['validator', 8102, '/api/v1/cluster/epochs'],
  ['memory-logger', 8103, '/api/v1/log/status'],
] as const;

describe.each([
  ['a new release', 'access', () => [ROOT]],
  [`an upgrade from ${NEWEST_RELEASE.version}`, 'access-upgrade', () => [rootOf(NEWEST_RELEASE), ROOT]],
])('%s with the default values', (_, namespace, roots) => {
  const helm = new Helm(namespace);
  const { terminal } = helm;
  const secret = () => helm.kubectl('get secret prod-concordat-tokens -o jsonpath={.data}');
  const statusAt = (service: string, port: number, path: string, options = ''): Promise<string> =>
    terminal.run(
      `curl -s -o /dev/null -w '%{http_code}' --cacert ca.pem ${options} https://prod-concordat-${service}.${namespace}:${port}${path}`,
    );
  const WITH_TOKEN = '--oauth2-bearer "$(cat token.txt)"';
  let notes = '';

  const installOrUpgrade = async (root: string): Promise<void> => {
    helm.useRelease(root);
    notes = await terminal.run(
      `helm upgrade --install prod k8s/concordat -n ${namespace} --create-namespace --reuse-values -f test-host.json --wait --timeout 10m`,
    );
  };

  beforeAll(async () => {
    for (const root of roots()) await installOrUpgrade(root);
  });
  afterAll(() => helm.remove());

  it('decides with the first call of the notes, which show no token', async () => {
    const commands = /FIRST CALL: .*\n\n([^]+?)\n\n/.exec(notes)?.[1] ?? '';
    expect(await terminal.run("trap 'kill $(jobs -p)' EXIT", commands)).toContain('"status":"decided"');
    const token = await terminal.run('cat token.txt');
    const release = await terminal.run(`helm get all prod -n ${namespace}`);
    for (const form of [token, btoa(token)]) expect(release).not.toContain(form);
  });

  it.each(READS)('refuses an anonymous call at %s, but serves its metrics', async (service, port, path) => {
    expect(await statusAt(service, port, path)).toBe('401');
    expect(await statusAt(service, port, path, WITH_TOKEN)).toBe('200');
    expect(await statusAt(service, port, '/metrics')).toBe('200');
  });

  it('passes `helm test`', async () => {
    expect(await terminal.run(`helm test prod -n ${namespace} --logs`)).toContain('The certificate is valid');
  });

  it('keeps its tokens in an upgrade', async () => {
    const before = await secret();
    await installOrUpgrade(ROOT);
    expect((await secret()) === before).toBe(true);
  });

  if (namespace === 'access')
    it('replaces its tokens as documented', async () => {
      await terminal.run('cp token.txt old-token.txt');
      await helm.follow(helm.guide('Replace the tokens'));
      const status = (options: string) => statusAt('node-0', 8002, '/api/v1/cluster/status', options);
      await until('the new token', async () => (await status(WITH_TOKEN)) === '200', 180_000);
      expect(await status(WITH_TOKEN.replace('token.txt', 'old-token.txt'))).toBe('401');
    });
});
