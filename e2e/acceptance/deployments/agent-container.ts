import { guideAt } from '../guide';
import type { Terminal } from '../terminal';

/** The user of the host. The test itself runs as root. */
export const USER = '1000:1000';

/** Makes the Docker guide's commands behave as if that user ran them. */
export const asUser = (script: string): string =>
  script.replace('"$(id -u):$(id -g)"', USER).replace(/^mkdir (\S+)$/m, `$& && chown ${USER} $1`);

/** Gives the agent its new directory as the Docker guide does, for a swarm that runs on the host. */
export async function moveAgentOnHost(terminal: Terminal, directory: string): Promise<void> {
  const [, ...lines] = guideAt('docs/operating/docker.md')("Replace an agent's key").split('\n');
  await terminal.run(
    `chown -R ${USER} ${directory}-new`,
    lines.join('\n').replaceAll('operator-files/payer', directory),
  );
}

/** Starts the agent as the Docker guide does, for a swarm that runs on the host. */
export async function startAgentOnHost(terminal: Terminal, directory: string): Promise<void> {
  const [, ...lines] = asUser(guideAt('docs/operating/docker.md')('Admit an agent')).split('\n');
  const start = lines.join('\n').replace('concordat_api', 'host').replace('operator-files/payer', directory);
  await terminal.run(`chown -R ${USER} ${directory}`, start);
}
