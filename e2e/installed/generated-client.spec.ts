import { writeFileSync } from 'node:fs';
import { openApiDocument, SERVICES } from '@concordat/api';
import { EmptyFolder } from './empty-folder';

let folder: EmptyFolder;
beforeAll(async () => {
  folder = await new EmptyFolder().install('--ignore-scripts', 'openapi-typescript@7.13.0', 'typescript@5.9.3');
  for (const service of SERVICES)
    writeFileSync(folder.file(`${service}.json`), JSON.stringify(openApiDocument(service)));
});
afterAll(() => EmptyFolder.removeAll());

it.each(SERVICES)('openapi-typescript requires only the fields that the %s service requires', async (service) => {
  const asDeclared = await folder.run('openapi-typescript', `${service}.json`, '--default-non-nullable=false');
  expect(asDeclared).toContain('export interface operations');
  expect(await folder.run('openapi-typescript', `${service}.json`)).toBe(asDeclared);
});

it('a generated client omits the request fields that have defaults, and relies on the fields of a response', async () => {
  const program = `import type { components, operations } from './api';
    type Schemas = components['schemas'];
    export const proposal: Schemas['Proposal'] = { value: 1 };
    export const put: operations['put_key']['requestBody']['content']['application/json'] = { key: 'a', value: 'b' };
    // @ts-expect-error A field without a default is required.
    export const incomplete: Schemas['PutKeyRequest'] = { value: 'b' };
    export const revisionOf = (response: Schemas['PutKeyAnswer']): number => response.revision;`;
  writeFileSync(folder.file('program.ts'), program);
  await folder.run('openapi-typescript', 'member.json', '--output', 'api.ts');
  expect(await folder.run('tsc', '--strict', '--noEmit', '--skipLibCheck', 'program.ts')).toBe('');
  expect(folder.read('api.ts')).toContain('Default: `30000`.');
});
