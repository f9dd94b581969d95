import { filesIn, textOf } from './repository-files';

const filesWith = (pattern: RegExp, files: readonly string[]): string[] =>
  files.filter((file) => !file.includes('.spec.') && pattern.test(textOf(file)));

describe("the variables of a caller's closures", () => {
  it("are not read through V8's inspector", () => {
    const files = filesIn(['apps', 'libs'], /\/src\/.*\.tsx?$/);
    expect(files).toContain('libs/sdk/client/src/approvals/require-approval.ts');
    expect(filesWith(/['"](node:)?inspector(\/promises)?['"]/, files)).toEqual([]);
  });

  it('are read in Python only for the code of captured functions, which released tickets name', () => {
    expect(filesWith(/__closure__|getclosurevars/, filesIn(['clients/python/concordat_client'], /\.py$/))).toEqual([
      'clients/python/concordat_client/approvals/function_identity.py',
    ]);
  });
});
