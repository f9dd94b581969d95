import type { Terminal } from '../terminal';

/** The chart's values that make Traefik verify the member's certificate. */
export const TRAEFIK_VALUES = {
  approverPage: { serviceAnnotations: { 'traefik.ingress.kubernetes.io/service.serverstransport': 'member@file' } },
};

/** Serves the cluster's Ingresses on 127.0.0.1 with Traefik, under a self-signed certificate. */
export async function startIngressController(terminal: Terminal, namespace: string): Promise<void> {
  const member = { serverName: 'prod-concordat', rootCAs: [terminal.file('identities/client/ca.pem')] };
  terminal.write('traefik-transport.yaml', { http: { serversTransports: { member } } });
  await terminal.run(
    'openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=approve.example.com -keyout page.key -out page.pem',
    `kubectl -n ${namespace} create secret tls approve-tls --key page.key --cert page.pem`,
  );
  const options = [
    '--global.checkNewVersion=false',
    '--entryPoints.websecure.address=127.0.0.1:443',
    '--entryPoints.websecure.http.tls',
    '--providers.kubernetesIngress',
    '--providers.file.filename=traefik-transport.yaml',
  ];
  terminal.start(`traefik ${options.join(' ')}`);
}
