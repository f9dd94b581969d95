import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Incidents } from './testing/runbook/incidents';
import { shellLinesIn } from './testing/runbook/shell-lines';
import { NOT_COMMANDS, STEPS } from './testing/runbook/steps';
import { ROOT } from './testing/swarm';

/** These lines need a Docker engine or a cluster. k8s/check/src/runbook.spec.ts checks each of them. */
const FOR_CONTAINERS = /^(docker|kubectl) /;
/** These lines replace a local swarm. e2e/acceptance/deployments/up.ts runs them. */
const FOR_LOCAL_SWARM = /^concordat (up|down)\b/;
/** e2e/installed/local-restore.spec.ts runs this line. */
const FOR_PROTECTED_FUNCTIONS = /^cp -r old\/approvals /;

const lines = ['alerts.md', 'backup.md']
  .flatMap((page) =>
    shellLinesIn(readFileSync(join(ROOT, 'docs/operating', page), 'utf8')).map((line) => ({ ...line, page })),
  )
  .filter(({ text }) => ![FOR_CONTAINERS, FOR_LOCAL_SWARM, FOR_PROTECTED_FUNCTIONS].some((each) => each.test(text)));

describe('the shell commands in the runbook and the backup guide', () => {
  it('are extracted from code blocks, prose and tables', () => {
    const page = 'Set `NAME`, run `df -h`.\n\n  ```sh\n  # first\n  sync\n  a \\\n   b  # why\n  ```\n| `c \\| d` |';
    expect(shellLinesIn(page).map(({ text }) => text)).toEqual(['df -h', 'sync', 'a b', 'c | d']);
  });

  it('each have a test step in testing/runbook/steps.ts', () => {
    expect(new Set([...Object.keys(STEPS), ...NOT_COMMANDS])).toEqual(new Set(lines.map(({ text }) => text)));
  });
});

describe('a swarm set up as in the operations runbook, with TLS, NATS credentials, tokens and monitoring services', () => {
  let incidents: Incidents;

  beforeAll(async () => {
    incidents = await Incidents.start();
  });
  afterAll(() => incidents.stop());

  it.each(lines.filter(({ text }) => text in STEPS))(
    'gives the expected output for the command documented in $page: $text',
    async ({ page, text, block }) => {
      const { before, values = {}, isOffline = false, prints, harmlessError, after } = STEPS[text]!;
      await before?.(incidents);
      let line = text;
      for (const [placeholder, value] of Object.entries(values))
        line = line.replace(
          new RegExp(`\\b${placeholder}\\b`),
          String(typeof value === 'string' ? value : await value(incidents)),
        );
      const ended = await incidents.shell.run(line, { session: `${page}-${block}`, isOffline });
      const exitCode = ended.exitCode === 1 && harmlessError?.test(ended.err) ? 1 : 0;
      expect(ended).toEqual({ exitCode, out: expect.stringMatching(prints) as unknown, err: ended.err });
      await after?.(incidents);
    },
  );

  it.each([
    [
      'token',
      '--genesis operator/genesis.json --server https://node-0:8002 --ca operator/ca.pem',
      'a token is required',
    ],
    [
      'CA',
      '--genesis operator/genesis.json --server https://node-0:8002 --token-file token.txt',
      'check the address and the CA',
    ],
  ])('rejects a CLI connection profile that lacks the %s', async (_, options, message) => {
    await incidents.shell.json(`concordat context add partial --replace ${options}`);
    expect((await incidents.shell.run('concordat status --context partial')).err).toContain(message);
  });

  it('serves a CLI command over NATS if the connection profile has NATS credentials', async () => {
    const { shell, swarm } = incidents;
    await shell.json(`concordat context add broker --from client/context.json --nats ${swarm.provisioned.natsUrl}`);
    expect(await shell.json("concordat lab req bft.locked.api.cluster.status '{}' --context broker")).toMatchObject({
      total_nodes: 4,
    });
  });

  it('serves an MCP call through a CLI connection profile', async () => {
    const { shell } = incidents;
    await shell.json('concordat state put color blue');
    const clientInfo = { name: 'test', version: '1' };
    const requests = [
      { method: 'initialize', params: { protocolVersion: '2025-06-18', capabilities: {}, clientInfo } },
      { method: 'tools/call', params: { name: 'state_get', arguments: { key: 'color' } } },
    ].map(
      (request, id) =>
        `echo '${JSON.stringify({ jsonrpc: '2.0', id, ...request })}' >&\${COPROC[1]}; head -n 1 <&\${COPROC[0]}`,
    );
    expect((await shell.run(`coproc concordat mcp; ${requests.join('; ')}`)).out).toContain('blue');
  });

  it("answers `concordat status` even if the first member in the CLI's server list is frozen by SIGSTOP", async () => {
    process.kill(incidents.process('node-0').pid!, 'SIGSTOP');
    expect(await incidents.shell.json('concordat status')).toMatchObject({ total_nodes: 4 });
  });
});
