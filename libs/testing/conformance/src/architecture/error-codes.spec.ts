import { ERRORS } from '@concordat/api';
import { filesIn, textOf } from './repository-files';

type Table = Readonly<Record<'command' | 'clients' | 'mcp' | 'api', object>>;

const TABLE = JSON.parse(textOf('libs/sdk/tooling/src/error-codes.json')) as Table;
const ROWS = [...textOf('docs/errors.md').matchAll(/^\| `?(\w+)`? +\|/gm)].map(([, code]) => code);
const PYTHON = filesIn(['clients/python/concordat_client'], /\.py$/).map(textOf).join();

const undocumented = (codes: readonly unknown[]): unknown[] => codes.filter((code) => !ROWS.includes(String(code)));

describe('the page of error codes', () => {
  it('has every exit code', () => {
    const codes = textOf('libs/sdk/tooling/src/errors.ts').match(/(?<=^ {2}\w+: )\d+(?=,$)/gm) ?? [];
    expect(codes).toContain('78');
    expect(undocumented(codes)).toEqual([]);
  });

  it('has every code that the Python client raises', () => {
    const raised = PYTHON.matchAll(/(?:\(\s*\d+,|ticket_error\(|refusal\(|\bcode(?:: str)? =)\s*"([A-Z_]+)"/g);
    const codes = [...raised].map(([, code]) => code);
    expect(codes).toEqual(expect.arrayContaining(['CLOSED', 'UNSURE', 'REFUSED_CONNECTION']));
    expect(undocumented(codes)).toEqual([]);
  });

  it('has every status of the MCP proxy', () => {
    const source = filesIn(['libs/sdk/agent-tools/src/proxy'], /\.ts$/).map(textOf).join();
    const statuses = /(?<=export type Status =)[^;]+/.exec(source)?.[0].match(/\w+/g) ?? [];
    expect(statuses).toContain('waiting');
    expect(undocumented(statuses)).toEqual([]);
  });

  // Without this test, a renamed code could stay in the table, and pass the comparison with earlier releases.
  it('has no code that the sources have lost', () => {
    const files = filesIn(['apps/cli/src', 'libs/sdk', 'libs/operations', 'libs/testing/lab'], /(?<!\.spec)\.ts$/);
    const literals = new Set((files.map(textOf).join() + PYTHON).match(/(?<=['"])[A-Z_]+(?=['"])/g));
    const ticketStates = ['DONE', 'LAPSED', 'REFUSED', 'REVOKED'];
    const busFailures = ['NO_RESPONDERS', 'PERMISSION_DENIED', 'UNAVAILABLE'];
    const computed = [...ticketStates, ...busFailures, 'HTTP_n', 'SERVICE_ERROR_n'];
    const codes = Object.keys({ ...TABLE.command, ...TABLE.clients, ...TABLE.mcp });
    expect(codes.filter((code) => !literals.has(code) && !computed.includes(code))).toEqual([]);
    expect(Object.keys(TABLE.api).filter((code) => !(code in ERRORS))).toEqual([]);
  });
});
