/** What a code block of a release's documentation needs, beyond a new local swarm and an approver. */
export interface Note {
  readonly page: string;
  /** A text that selects the page's blocks. Without it, the note applies to all of them. */
  readonly contains?: string;
  /** Why the block cannot run. */
  readonly fragment?: string;
  /** The name under which the page's programs find this block. */
  readonly file?: string;
  /** Code that defines the names which the block assumes. */
  readonly before?: string;
  /** The shell commands that the page runs before the block. */
  readonly commands?: string;
}

const counterAt = (total: number): string =>
  `concordat app deploy counter counter.mjs && concordat app call counter add '{"by":${total}}'`;

const CONNECTED = `import * as client from '@concordat/client';
  const swarm = await client.connect({ context: '.concordat/local' });`;

const CERTIFIED = `${CONNECTED}
  const genesisText = (await import('node:fs')).readFileSync('.concordat/local/genesis.json', 'utf8');
  const certificateText = client.decisionText((await swarm.decide('certified')).certificate);
  const epochsText = JSON.stringify(await swarm.call('list_epochs'));
  await swarm.close(); // → "certified"`;

/** The first note that matches a block applies. A block without a note must run as it stands. */
export const NOTES: readonly Note[] = [
  { page: 'docs/api.md', contains: 'await swarm.call', before: CONNECTED },
  { page: 'docs/api.md', before: 'from concordat_client import Swarm\nswarm = Swarm(context=".concordat/local")' },
  { page: 'docs/applications.md', contains: 'add({ by }', file: 'counter.mjs' },
  { page: 'docs/applications.md', contains: 'export const seal', file: 'rules.mts' },
  { page: 'docs/applications.md', contains: 'migrate(', fragment: 'an application, which uses no client' },
  { page: 'docs/applications.md', contains: 'testApp', commands: 'rolldown rules.mts --file app.mjs' },
  { page: 'docs/applications.md', contains: 'concordat_client', commands: counterAt(5) },
  { page: 'docs/applications.md', commands: counterAt(2) },
  { page: 'docs/approvals.md', contains: 'def pay_refund', fragment: 'a signature without a body' },
  { page: 'docs/extending.md', fragment: "a part of Concordat's own sources" },
  { page: 'docs/frameworks.md', fragment: "needs the reader's model and tool" },
  { page: 'docs/nestjs.md', fragment: 'needs a NestJS project, as in e2e/installed/nestjs.spec.ts' },
  { page: 'docs/unit-tests.md', fragment: 'needs a test runner, as in e2e/installed/test-swarm.spec.ts' },
  { page: 'docs/verifying.md', contains: 'verifyDecisionText', before: CERTIFIED },
];
