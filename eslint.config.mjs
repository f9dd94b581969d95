import { readFileSync } from 'node:fs';
import js from '@eslint/js';
import { createProjectGraphAsync } from '@nx/devkit';
import nx from '@nx/eslint-plugin';
import prettier from 'eslint-config-prettier';
import { defineConfig, globalIgnores } from 'eslint/config';
import tseslint from 'typescript-eslint';

// Build the project graph instead of reading Nx's cache. Without a cached graph the boundary rule is silently skipped,
// and with a stale one it gives wrong results.
const graph = await createProjectGraphAsync({ exitOnError: true });

/**
 * Oxlint runs the rules that need types, with the native TypeScript compiler. ESLint has no type information, so it
 * fails if typescript-eslint's preset gains such a rule that .oxlintrc.json lacks.
 */
const RUN_BY_OXLINT = Object.keys(JSON.parse(readFileSync(new URL('.oxlintrc.json', import.meta.url), 'utf8')).rules);

const SOURCES = ['**/*.ts', '**/*.tsx'];
const SPECS = ['**/*.spec.ts', 'e2e/src/**/*.ts', 'libs/testing/conformance/src/**/*.ts'];
const SCRIPTS = ['**/*.mjs', '**/*.cjs'];
/**
 * The source files that must not use I/O, clocks or randomness: the pure libraries and the replica host. The replica
 * host is included because it also runs inside the deterministic simulator.
 */
const DETERMINISTIC = Object.values(graph.nodes)
  .filter(({ name, data }) => data.tags?.includes('type:pure') || name === 'replica-host')
  .map(({ data }) => `${data.root}/src/**/*.ts`);

/** The directories of `libs/`, lowest first. docs/layers.svg shows the same order. */
const LAYERS = ['core', 'monitoring', 'features', 'platform', 'sdk', 'operations', 'testing'];

const LIBRARIES = Object.values(graph.nodes)
  .filter(({ data }) => data.root.startsWith('libs/'))
  .map(({ name, data }) => {
    const layer = LAYERS.indexOf(data.root.split('/')[1]);
    if (layer === -1) throw new Error(`${data.root} is in no layer: move it to libs/{${LAYERS.join(',')}}.`);
    const scope = `scope:${name}`;
    if (!data.tags?.includes(scope)) throw new Error(`${data.root}/project.json must have the tag ${scope}.`);
    return { scope, layer };
  });

/** A library may import only libraries of its own layer and of lower layers. Its directory determines its layer. */
const LAYER_CONSTRAINTS = LIBRARIES.map(({ scope, layer }) => ({
  sourceTag: scope,
  onlyDependOnLibsWithTags: LIBRARIES.filter((library) => library.layer <= layer).map((library) => library.scope),
}));

/** Neither the client nor the cryptography may depend on the engine, not even through another library. */
const WITHOUT_ENGINE = ['client', 'crypto'].map((project) => ({
  sourceTag: `scope:${project}`,
  notDependOnLibsWithTags: ['scope:consensus'],
}));

/** The project types that each type may import. docs/architecture.md shows the same table. */
const BOUNDARIES = [
  { type: 'pure', may: ['pure'], packages: ['@noble/hashes', '@noble/hashes/*', '@noble/curves', '@noble/curves/*'] },
  { type: 'contract', may: ['pure'], packages: ['zod'] },
  { type: 'system', may: [], packages: ['node:*'] },
  { type: 'adapter', may: ['pure', 'contract', 'system'] },
  { type: 'host', may: ['pure'] },
  { type: 'kit', may: ['pure', 'contract', 'system', 'adapter'] },
  { type: 'sdk', may: ['pure', 'contract', 'system', 'adapter'] },
  { type: 'harness', may: ['pure', 'host'] },
  { type: 'tool', may: ['pure', 'contract', 'system', 'adapter', 'kit', 'sdk', 'tool'] },
  { type: 'lab', may: ['pure', 'contract', 'system', 'adapter', 'sdk', 'harness', 'tool'] },
  { type: 'app', may: ['pure', 'contract', 'system', 'adapter', 'host', 'kit', 'sdk', 'harness', 'tool', 'lab'] },
  { type: 'test-kit', may: ['pure', 'contract', 'adapter', 'host', 'kit', 'sdk'] },
  { type: 'testing', may: ['pure', 'contract', 'system', 'adapter', 'host', 'kit', 'sdk', 'harness', 'testing'] },
];

/**
 * Projects that check members must not share consensus code with them, so that they do not inherit the members' bugs.
 */
const INDEPENDENT_VERIFIERS = [
  { project: 'evidence', may: ['protocol'] },
  {
    project: 'validator',
    may: [
      'protocol',
      'evidence',
      'ballots',
      'threshold',
      'files',
      'crypto',
      'api',
      'client',
      'nats',
      'service',
      'telemetry',
    ],
  },
  { project: 'threat-detection', may: ['protocol', 'evidence', 'guards'] },
  {
    project: 'security-monitor',
    may: [
      'protocol',
      'evidence',
      'guards',
      'threat-detection',
      'crypto',
      'api',
      'client',
      'nats',
      'service',
      'telemetry',
    ],
  },
  {
    project: 'memory-logger',
    may: [
      'protocol',
      'evidence',
      'shared-state',
      'guards',
      'audit-log',
      'crypto',
      'api',
      'client',
      'nats',
      'service',
      'storage',
      'telemetry',
    ],
  },
].map(({ project, may }) => ({
  sourceTag: `scope:${project}`,
  onlyDependOnLibsWithTags: may.map((name) => `scope:${name}`),
}));

function boundaryRule({ specs }) {
  const depConstraints = BOUNDARIES.map(({ type, may, packages }) => ({
    sourceTag: `type:${type}`,
    onlyDependOnLibsWithTags: may.map((target) => `type:${target}`),
    ...(packages && !specs ? { allowedExternalImports: packages } : {}),
  }));
  // These belong to no project: the root package.json, which contains the version, and the tests' polling function.
  const allow = ['../../../package.json', '@concordat/until'];
  // The only entries of apps that other projects import (ADR 58).
  allow.push('@concordat/consensus-node/parts', '@concordat/client/testing');
  return [
    'error',
    {
      depConstraints: [...LAYER_CONSTRAINTS, ...depConstraints, ...WITHOUT_ENGINE, ...INDEPENDENT_VERIFIERS],
      allow,
      enforceBuildableLibDependency: false,
    },
  ];
}

/**
 * The layers of apps/consensus-node, lowest first. Each directory may import only from lower layers; an unlisted
 * directory may import from none.
 */
const MEMBER_LAYERS = [
  ['config', 'clocks', 'load', 'worker', 'demo'],
  ['identity', 'disk'],
  ['events', 'peers', 'telemetry'],
  ['requests', 'control'],
  ['swarm-key', 'migration'],
  ['ballots', 'state'],
  ['member'],
  ['api'],
  ['live', 'access'],
  ['approvers', 'wiring'],
  ['start'],
  ['testing'],
];

/** The gateway resolves the waiting callers, and a caller's response must not depend on a measurement. */
const NO_GATEWAY = {
  regex: '^@concordat/gateway$',
  message: 'telemetry/ only measures: pass events to callers in member/host-events.ts.',
};

const layerRule = (folders, below, ...forbidden) => ({
  files: folders.map((folder) => `apps/consensus-node/src/${folder}/**/*.ts`),
  ignores: SPECS,
  rules: {
    'no-restricted-imports': [
      'error',
      {
        patterns: [
          {
            regex: String.raw`^\.\./(?!(${below.join('|')})/)`,
            message: 'A directory may import only from lower layers: see MEMBER_LAYERS in eslint.config.mjs.',
          },
          ...forbidden,
        ],
      },
    ],
  },
});

const NO_FOR_IN = {
  selector: 'ForInStatement',
  message: 'for...in also iterates over the prototype chain, in an unreliable order: use for...of over sorted keys.',
};
/** A selector for calls such as `logger.warn(fields, message)`. */
const LOGGED = String.raw`CallExpression[callee.type='MemberExpression'][callee.object.name!='console'][callee.property.name=/^(trace|debug|info|warn|error|fatal)$/]`;
const CONSTANT_MESSAGE = {
  selector: `${LOGGED} > :matches(TemplateLiteral[expressions.length>0], BinaryExpression).arguments`,
  message: 'A log message must be constant, so that it can be searched for and counted: put variable data into fields.',
};
/**
 * The files that may read the wall clock. They need it for timestamps, or for times that other machines compare with
 * their own clocks. Durations must be measured with `performance.now()`: if the wall clock is set back by an hour, a
 * timeout based on the wall clock lasts an hour longer.
 */
const TIME_STAMPS = [
  'apps/dashboard/src/approver/feed/participants.ts',
  'apps/consensus-node/src/clocks/system-clock.ts',
  'libs/platform/service/src/guard/guard-standing.ts',
  'libs/platform/service/src/page/page-answers.ts',
  'libs/platform/service/src/problems/certificate-watch.ts',
  'libs/sdk/client/src/swarm/{links/access-prover,moment,signed-access,swarm-client,swarm-time}.ts',
  'libs/sdk/client/src/{state/signed-channel,testing/state-link,tickets/with-ticket}.ts',
  'libs/sdk/client/src/tickets/{action-markers,store-upkeep}.ts',
  'apps/consensus-node/src/testing/fake-sharing.ts',
  'apps/consensus-node/src/api/local-operator.ts',
  'apps/test-kit/src/swarm-clock.ts',
  'tools/checks/workspace.mjs',
  'apps/orchestrator/src/{orchestrator,status/security-status}.ts',
  'apps/security-monitor/src/security-monitor.ts',
  'apps/memory-logger/src/{memory-logger,log/alarm,api/log-api}.ts',
  'apps/dashboard/src/feed/store.ts',
  'apps/cli/src/{guards/keep-guards,guards/until-option,commands/threats/override,protect/operator-signer}.ts',
  'apps/cli/src/commands/{changes/offline,state/client}.ts',
  'apps/cli/src/clients/key-replacement.ts',
  'libs/sdk/client/src/changes/approvals.ts',
  'libs/sdk/tooling/src/{quorum-request,retry-after}.ts',
  'libs/sdk/agent-tools/src/proxy/{directory-store,host}.ts',
  'apps/cli/src/ticket/webhook-headers.ts',
  'libs/sdk/client/src/{approvals/vote-links,tickets/key-lookup}.ts',
  'apps/cli/src/ticket/unmet-rules.ts',
  'apps/cli/src/snapshot/found-successor.ts',
  'libs/operations/local-swarm/src/local-guards.ts',
  'libs/operations/provisioning/src/{authority,provision}.ts',
  'libs/operations/provisioning/src/{party/peers,clients/client-store}.ts',
  'apps/cli/src/commands/party/{client-options,party-invite}.ts',
  'libs/testing/lab/src/{attack/attack-observer,bench/load-clients}.ts',
  'releases/record/party.mjs',
  'tools/bench/{swarm/attacked/faulty-batches.ts,swarm/reaction.ts,validator/swarm.mjs}',
  'e2e/src/testing/set-clock.cjs',
];
const CLOCK_THAT_IS_SET =
  'The wall clock can jump, also backwards. Measure durations with performance.now(); for timestamps, add the file to TIME_STAMPS in eslint.config.mjs.';
const NO_DATE_NOW = { object: 'Date', property: 'now', message: CLOCK_THAT_IS_SET };
const NO_DATE_OF_NOW = {
  selector: "NewExpression[callee.name='Date'][arguments.length=0]",
  message: CLOCK_THAT_IS_SET,
};
const HOST_GLOBALS = [
  ['Date', 'Deterministic code has no clock: time arrives as an event.'],
  ['performance', 'Deterministic code has no clock: time arrives as an event.'],
  ['crypto', 'Deterministic code has no randomness.'],
  ['process', 'Deterministic code has no process.'],
  ['console', 'Deterministic code does not log: it returns effects.'],
  ['Buffer', 'Deterministic code uses Uint8Array.'],
  ['fetch', 'Deterministic code does no I/O.'],
  ['setTimeout', 'Deterministic code starts timers with effects.'],
  ['setInterval', 'Deterministic code starts timers with effects.'],
  ['setImmediate', 'Deterministic code is synchronous.'],
  ['queueMicrotask', 'Deterministic code is synchronous.'],
  ['globalThis', 'Deterministic code has no environment.'],
  ['require', 'Deterministic code imports statically.'],
].map(([name, message]) => ({ name, message }));

/** Returns the last name of an operand, such as `protocol` for `member?.protocol ?? 1` or `session.protocol()`. */
function nameOf(node) {
  const inner = node.type === 'LogicalExpression' ? node.left : (node.callee ?? node.property ?? node.expression);
  return inner ? nameOf(inner) : String(node.name ?? node.value);
}
const isProtocol = (node) => /(^p|P)rotocol(Version|Of)?$/.test(nameOf(node));
/** A number or a constant. 0 stands for an unknown protocol, and `PROTOCOL_VERSION` is this build's own protocol. */
const isFixed = (node) => /^(?!PROTOCOL_VERSION$)[1-9A-Z][\dA-Z_]*$/.test(nameOf(node));
/**
 * Rejects a comparison of a protocol with a number or a constant, and any comparison with a row of `FIRST_PROTOCOL`.
 * This is a separate rule, because a later list for `no-restricted-syntax` replaces an earlier one.
 */
const NO_PROTOCOL_COMPARISON = {
  create(context) {
    const message = 'Call supports(protocol, feature). A new feature needs its own row in NEW_FEATURES.';
    const check = (node, operands) => {
      const readsTable = operands.some((operand) => operand.object?.name === 'FIRST_PROTOCOL');
      if (readsTable || (operands.some(isProtocol) && operands.some(isFixed))) context.report({ node, message });
    };
    return {
      'BinaryExpression[operator=/^([<>]=?|[!=]==)$/]': (node) => check(node, [node.left, node.right]),
      'SwitchCase[test]': (node) => check(node, [node.parent.discriminant, node.test]),
    };
  },
};

/** The code that may know the rules of protocols that are no longer served (ADR 26). */
const OLD_RULES = [
  // Execution.
  'libs/core/consensus/src/{ledger,membership/membership}.ts',
  'libs/features/{modules,shared-state}/src/**',
  // Decoding and verification. A member admits only envelopes that are valid in a batch.
  'libs/core/protocol/src/**',
  'libs/core/consensus/src/member/admission.ts',
  'libs/sdk/client/src/decisions/placed-request.ts',
  'apps/memory-logger/src/log/ticket-position.ts',
  // Without the old ticket keys, an action would run twice.
  'libs/sdk/client/src/old-keys/**',
  // The simulator tests the execution of old logs, and the generator copies the table for Python.
  'libs/testing/simulator/src/**',
  'libs/platform/api/src/reference/generated.ts',
];
const NO_OLD_RULES = {
  create: (context) => ({
    'Identifier[name=/^(hadFeature|FIRST_PROTOCOL)$/]': (node) =>
      context.report({
        node,
        message: 'Every served protocol has the old features. Only execution, decoding and verification may ask.',
      }),
  }),
};

const NO_DIRECT_OUTPUT = {
  create: (context) => ({
    "MemberExpression:matches([object.name='console'], [object.name='process'][property.name='stdout'])": (node) =>
      context.report({ node, message: 'Print through session.output, so that a failed write fails the command.' }),
  }),
};

export default defineConfig(
  globalIgnores(['**/node_modules', '**/dist', '**/coverage', '.nx', '.concordat']),
  { linterOptions: { noInlineConfig: true, reportUnusedDisableDirectives: 'error' } },
  js.configs.recommended,
  {
    rules: {
      'no-restricted-syntax': ['error', NO_FOR_IN, CONSTANT_MESSAGE],
      // Oxlint has no option to ignore these comments.
      'no-warning-comments': ['error', { terms: ['oxlint-disable'], location: 'anywhere' }],
      eqeqeq: 'error',
      'no-var': 'error',
      'prefer-const': 'error',
    },
  },
  {
    files: SOURCES,
    extends: [tseslint.configs.strictTypeChecked],
    plugins: { '@nx': nx },
    languageOptions: { parserOptions: { tsconfigRootDir: import.meta.dirname } },
    rules: {
      ...Object.fromEntries(RUN_BY_OXLINT.map((rule) => [rule.replace('typescript/', '@typescript-eslint/'), 'off'])),
      // Explicit types are wanted, and zod's transforms return `z.NEVER`.
      '@typescript-eslint/no-unnecessary-type-annotations': 'off',
      '@typescript-eslint/no-unsafe-never': 'off',
      // These rules need types, and Oxlint does not have them.
      '@typescript-eslint/no-unsafe-in': 'off',
      '@typescript-eslint/no-unused-destructure-type-properties': 'off',
      '@nx/enforce-module-boundaries': boundaryRule({ specs: false }),
      '@typescript-eslint/consistent-type-imports': ['error', { fixStyle: 'inline-type-imports' }],
      '@typescript-eslint/no-extraneous-class': ['error', { allowWithDecorator: true }],
      // This codebase uses type parameters that appear only in the return type, to give a number a distinct type, as in
      // `safeCount<View>(n)`.
      '@typescript-eslint/no-unnecessary-type-parameters': 'off',
      // This codebase declares no enums, and the rule is among the slowest.
      '@typescript-eslint/no-unsafe-enum-assignment': 'off',
      '@typescript-eslint/no-unused-vars': ['error', { argsIgnorePattern: '^_', varsIgnorePattern: '^_' }],
    },
  },
  {
    // Nest reads constructor parameter types at run time, so an import that looks type-only may be needed as a value.
    files: ['apps/**/*.ts', ...['nats', 'service', 'telemetry'].map((name) => `libs/platform/${name}/src/**/*.ts`)],
    rules: { '@typescript-eslint/consistent-type-imports': 'off' },
  },
  {
    files: [...SOURCES, ...SCRIPTS],
    ignores: [...TIME_STAMPS, ...SPECS],
    rules: {
      'no-restricted-properties': ['error', NO_DATE_NOW],
      'no-restricted-syntax': ['error', NO_FOR_IN, CONSTANT_MESSAGE, NO_DATE_OF_NOW],
    },
  },
  {
    files: ['apps/cli/src/**/*.ts'],
    // The supervisor and the MCP proxy speak protocols. The others only examine the stream.
    ignores: [
      ...SPECS,
      'apps/cli/src/{main,output/standard-output,lock/wrapper-process,processes/warden,mcp-proxy/serve-proxy}.ts',
    ],
    plugins: { output: { rules: { 'no-direct-output': NO_DIRECT_OUTPUT } } },
    rules: { 'output/no-direct-output': 'error' },
  },
  {
    files: ['{apps,libs}/**/*.{ts,tsx}'],
    // The JSON form of a member table omits protocol 1, which is a rule of the encoding and not a feature.
    ignores: [...SPECS, 'libs/core/protocol/src/{protocol-version,epochs/epoch-table-json}.ts'],
    plugins: { concordat: { rules: { 'no-protocol-comparison': NO_PROTOCOL_COMPARISON } } },
    rules: { 'concordat/no-protocol-comparison': 'error' },
  },
  {
    files: ['{apps,libs}/**/*.{ts,tsx}'],
    ignores: [...SPECS, ...OLD_RULES],
    plugins: { protocols: { rules: { 'no-old-rules': NO_OLD_RULES } } },
    rules: { 'protocols/no-old-rules': 'error' },
  },
  layerRule(['*'], []),
  MEMBER_LAYERS.map((folders, layer) => layerRule(folders, MEMBER_LAYERS.slice(0, layer).flat())),
  layerRule(['telemetry'], ['config', 'clocks', 'identity'], NO_GATEWAY),
  {
    files: DETERMINISTIC,
    ignores: SPECS,
    rules: {
      'no-restricted-imports': [
        'error',
        {
          patterns: [
            {
              regex: String.raw`^(?!\.{1,2}/|@concordat/|@noble/(hashes|curves)(/|$))`,
              message:
                'Deterministic code may import only our libraries, @noble/hashes and @noble/curves: no I/O and no platform modules.',
            },
          ],
        },
      ],
      'no-restricted-globals': ['error', ...HOST_GLOBALS],
      'no-restricted-properties': [
        'error',
        { object: 'Math', property: 'random', message: 'Deterministic code has no randomness.' },
        { property: 'localeCompare', message: 'Locale order differs between machines: compare code units or bytes.' },
      ],
      'no-restricted-syntax': [
        'error',
        NO_FOR_IN,
        { selector: 'ImportExpression', message: 'Deterministic code imports statically.' },
        { selector: 'AwaitExpression', message: 'Deterministic code is synchronous.' },
      ],
    },
  },
  {
    files: SPECS,
    rules: {
      '@nx/enforce-module-boundaries': boundaryRule({ specs: true }),
      '@typescript-eslint/no-non-null-assertion': 'off',
    },
  },
  {
    files: SCRIPTS,
    languageOptions: {
      ecmaVersion: 2024,
      globals: {
        process: 'readonly',
        console: 'readonly',
        Buffer: 'readonly',
        URL: 'readonly',
        URLSearchParams: 'readonly',
        AbortController: 'readonly',
        AbortSignal: 'readonly',
        performance: 'readonly',
        fetch: 'readonly',
        setTimeout: 'readonly',
        clearTimeout: 'readonly',
      },
    },
  },
  {
    files: ['**/*.cjs'],
    languageOptions: {
      sourceType: 'commonjs',
      globals: {
        module: 'writable',
        require: 'readonly',
        __dirname: 'readonly',
        __filename: 'readonly',
        jest: 'readonly',
      },
    },
  },
  prettier,
);
