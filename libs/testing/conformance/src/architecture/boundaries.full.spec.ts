import { execFileSync } from 'node:child_process';
import { resolve } from 'node:path';

const ROOT = resolve(__dirname, '../../../../..');
const BOUNDARY = '@nx/enforce-module-boundaries';
const PROTOCOL = 'concordat/no-protocol-comparison';
const OLD_RULES = 'protocols/no-old-rules';

interface Verdict {
  readonly ruleId: string | null;
  readonly message: string;
}

const importing = (specifier: string): string => `import * as imported from '${specifier}';\nexport { imported };\n`;

/**
 * The test cases. Each `text` is linted as if it were the named file, or the project's index file, without being
 * written to disk. `breaks` lists the lint rules that must report an error, in order.
 */
const rows = [
  { from: 'libs/core/consensus', text: importing('node:fs'), breaks: ['no-restricted-imports'] },
  { from: 'libs/core/consensus', text: importing('fs'), breaks: ['no-restricted-imports'] },
  { from: 'libs/core/consensus', text: importing('nats'), breaks: [BOUNDARY, 'no-restricted-imports'] },
  { from: 'libs/core/consensus', text: importing('@concordat/storage'), breaks: [BOUNDARY] },
  { from: 'libs/core/consensus', text: importing('@concordat/protocol'), breaks: [] },
  { from: 'libs/core/consensus', text: importing('@noble/hashes/sha2.js'), breaks: [] },
  { from: 'libs/core/consensus', text: 'export const now = Date.now();\n', breaks: ['no-restricted-globals'] },
  { from: 'libs/core/consensus', text: 'export const dice = Math.random();\n', breaks: ['no-restricted-properties'] },
  {
    from: 'libs/platform/service',
    text: 'export const startedMs = Date.now();\n',
    breaks: ['no-restricted-properties'],
  },
  { from: 'apps/cli', text: 'export const started = new Date();\n', breaks: ['no-restricted-syntax'] },
  { from: 'apps/cli', text: 'export const startedMs = performance.now();\n', breaks: [] },
  {
    from: 'libs/core/consensus',
    text: 'export function visit(map: Record<string, number>): void {\n  for (const _key in map) visit(map);\n}\n',
    breaks: ['no-restricted-syntax'],
  },
  { from: 'libs/core/evidence', text: importing('@concordat/consensus'), breaks: [BOUNDARY] },
  { from: 'libs/core/evidence', text: importing('@concordat/protocol'), breaks: [] },
  { from: 'libs/core/records', text: importing('@concordat/storage'), breaks: [BOUNDARY] },
  { from: 'libs/platform/storage', text: importing('@concordat/records'), breaks: [] },
  { from: 'libs/platform/storage', text: importing('@concordat/nats'), breaks: [BOUNDARY] },
  { from: 'libs/core/replica-host', text: importing('@concordat/storage'), breaks: [BOUNDARY] },
  {
    from: 'libs/core/replica-host',
    text: 'export const now = performance.now();\n',
    breaks: ['no-restricted-globals'],
  },
  { from: 'libs/core/replica-host', text: importing('@concordat/gateway'), breaks: [BOUNDARY] },
  { from: 'libs/testing/simulator', text: importing('@concordat/replica-host'), breaks: [] },
  { from: 'libs/platform/service', text: importing('@concordat/nats'), breaks: [] },
  { from: 'libs/platform/telemetry', text: importing('@concordat/replica-host'), breaks: [BOUNDARY] },
  { from: 'libs/sdk/client', text: importing('@concordat/simulator'), breaks: [BOUNDARY] },
  { from: 'libs/testing/simulator', text: importing('@concordat/records'), breaks: [] },
  { from: 'libs/testing/simulator', text: importing('@concordat/storage'), breaks: [BOUNDARY] },
  { from: 'libs/testing/conformance', text: importing('@concordat/storage'), breaks: [] },
  { from: 'apps/cli', text: importing('@concordat/simulator'), breaks: [] },
  // The types of these projects allow each import, so only the layers or the rule about the engine can forbid it.
  ...[
    ['libs/core/consensus', 'ballots'],
    ['libs/core/consensus', 'guards'],
    ['libs/core/replica-host', 'shared-state'],
    ['libs/monitoring/guards', 'threshold'],
    ['libs/sdk/agent-tools', 'local-swarm'],
    ['libs/sdk/client', 'consensus'],
    ['libs/sdk/client', 'records'],
    ['libs/platform/crypto', 'consensus'],
  ].map(([from = '', library = '']) => ({ from, text: importing(`@concordat/${library}`), breaks: [BOUNDARY] })),
  { from: 'libs/features/modules', text: importing('@concordat/consensus'), breaks: [] },
  { from: 'libs/operations/local-swarm', text: importing('@concordat/client'), breaks: [] },
  ...['apps/validator', 'apps/security-monitor'].flatMap((from) =>
    ['consensus', 'gateway', 'records', 'replica-host'].map((library) => ({
      from,
      text: importing(`@concordat/${library}`),
      breaks: [BOUNDARY],
    })),
  ),
  { from: 'libs/monitoring/threat-detection', text: importing('@concordat/consensus'), breaks: [BOUNDARY] },
  { from: 'apps/validator', text: importing('@concordat/evidence'), breaks: [] },
  { from: 'apps/consensus-node', text: importing('@concordat/conformance'), breaks: [BOUNDARY] },
  { from: 'libs/platform/api', text: importing('@concordat/nats'), breaks: [BOUNDARY] },
  ...(
    [
      ['api/handlers', '../member/unready', []],
      ['member/unready', '../api/handlers', ['no-restricted-imports']],
      ['control/control', '../requests/order-request', ['no-restricted-imports']],
      ['telemetry/counts', '../events/member-events', ['no-restricted-imports']],
      ['telemetry/counts', '@concordat/gateway', ['no-restricted-imports']],
      ['config/settings', '../identity/read-swarm', ['no-restricted-imports']],
    ] as const
  ).map(([file, imported, breaks]) => ({
    from: `apps/consensus-node/src/${file}.ts`,
    text: importing(imported),
    breaks,
  })),
  // These locations have different lists for `no-restricted-syntax`.
  ...['libs/core/consensus', 'apps/cli', 'apps/memory-logger/src/memory-logger.ts', 'libs/testing/simulator'].map(
    (from) => ({ from, text: 'export const isNew = protocol >= 5;\n', breaks: [PROTOCOL] }),
  ),
  ...[
    'protocolOf(table) < 3',
    '4 <= session.protocol()',
    '(member?.protocol ?? 1) === 2',
    "fields['protocol'] !== 1",
    'parts.firstProtocol < SEARCH_PROTOCOL',
    'form.protocolVersion > limits.OLDEST',
    '() => { switch (protocol) { case 2: return 1; default: return 0; } }',
  ].map((code) => ({ from: 'libs/sdk/client', text: `export const value = ${code};\n`, breaks: [PROTOCOL] })),
  ...[
    "supports(protocol, 'requiredCosts')",
    'operation.protocol > member.protocol',
    'protocol > 0 && protocol <= PROTOCOL_VERSION',
    "url.protocol === 'https:'",
  ].map((code) => ({ from: 'libs/sdk/client', text: `export const value = ${code};\n`, breaks: [] })),
  ...(
    [
      ['libs/features/shared-state', 'recorded < FIRST_PROTOCOL.keyRecords', [PROTOCOL]],
      ['libs/features/shared-state', "hadFeature(table, 'keyRecords')", []],
      ['libs/sdk/client/src/old-keys/old-tickets.ts', "hadFeature(first, 'keyRecords')", []],
      ['libs/sdk/client', "hadFeature(table, 'keyRecords')", [OLD_RULES]],
      ['libs/core/consensus', "hadFeature(table, 'fastPath')", [OLD_RULES]],
      ['apps/consensus-node', 'FIRST_PROTOCOL.keyRecords', [OLD_RULES]],
    ] as const
  ).map(([from, code, breaks]) => ({ from, text: `export const value = ${code};\n`, breaks })),
];

describe('lint rules for imports, globals and protocols', () => {
  let verdicts: Verdict[][] = [];

  beforeAll(() => {
    const snippets = rows.map(({ from, text }) => ({
      filePath: from.endsWith('.ts')
        ? `${ROOT}/${from}`
        : `${ROOT}/${from}/src/${from.startsWith('apps/') ? 'main' : 'index'}.ts`,
      text,
    }));
    const script = resolve(__dirname, 'lint-snippets.mjs');
    const output = execFileSync(process.execPath, [script], { cwd: ROOT, input: JSON.stringify(snippets) });
    verdicts = JSON.parse(output.toString()) as Verdict[][];
  }, 120_000);

  it.each(rows.map((row, index) => ({ ...row, index })))(
    'flag a code sample only if it breaks a restriction that applies to its location (location: $from, code: $text)',
    ({ index, breaks }) => {
      expect(verdicts[index]?.map(({ ruleId }) => ruleId).sort()).toEqual(breaks);
    },
  );
});
