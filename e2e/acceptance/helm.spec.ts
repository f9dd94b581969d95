import { until } from '@concordat/until';
import { acceptNewSwarm } from './acceptance';
import { removeNamespace } from './deployments/cluster-cleanup';
import { Helm } from './deployments/helm';

const helm = new Helm('swarms');
const OTHER_NAMESPACE = 'strangers';

acceptNewSwarm(helm, () => {
  it.each(['/', '/metrics', '/api/v1/health', '/approve/../metrics', '/api/v1/approver/../health'])(
    "does not expose %s with the approvers' page",
    async (path) => {
      expect([await helm.statusAtIngress('/approve'), await helm.statusAtIngress(path)]).toEqual(['200', '404']);
    },
  );

  describe('a pod without the label', () => {
    beforeAll(() => helm.terminal.run(`kubectl create namespace ${OTHER_NAMESPACE}`));
    afterAll(() => removeNamespace(helm.terminal, OTHER_NAMESPACE));

    it.each([helm.namespace, OTHER_NAMESPACE])("in %s reaches only the approvers' port", async (namespace) => {
      const kubectl = `kubectl -n ${namespace}`;
      await helm.terminal.run(
        `${kubectl} wait --for=create serviceaccount/default`,
        `${kubectl} run stranger --image=my-agent:1`,
        `${kubectl} wait --for=condition=Ready pod/stranger --timeout=2m`,
      );
      const connect = (service: string, port: number) =>
        helm.terminal.run(
          `${kubectl} exec stranger -- timeout 5 bash -c ': > /dev/tcp/prod-concordat-${service}.${helm.namespace}.svc/${port}'`,
        );
      await until("the approvers' port", () => connect('approvers', 8003));
      await Promise.all([
        expect(connect('node-0', 8002)).rejects.toThrow('exit code 124'),
        expect(connect('nats-0', 4222)).rejects.toThrow('exit code 124'),
      ]);
      await helm.terminal.run(`${kubectl} delete pod stranger`);
    });
  });
});
