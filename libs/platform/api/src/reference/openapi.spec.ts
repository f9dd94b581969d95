import { SERVICES } from '../operation';
import { openApiDocument } from './openapi';

type Schema = Readonly<Record<string, unknown>>;

/** Returns every schema of type `object` in a document, with its path. */
function objectSchemas(node: unknown, path = ''): [string, Schema][] {
  if (typeof node !== 'object' || node === null) return [];
  const below = Object.entries(node).flatMap(([key, child]) => objectSchemas(child, `${path}/${key}`));
  return (node as Schema)['type'] === 'object' ? [[path, node as Schema], ...below] : below;
}

describe.each(SERVICES)('the OpenAPI document of the %s service', (service) => {
  const document = openApiDocument(service);
  const pathsWhere = (isFaulty: (schema: Schema) => boolean): string[] =>
    objectSchemas(document.components).flatMap(([path, schema]) => (isFaulty(schema) ? [path] : []));

  it('declares a server URL', () => {
    expect(document['servers']).toEqual([expect.objectContaining({ url: '/' })]);
  });

  // For an object schema without any properties, code generators produce a type that accepts only the empty object.
  it('has no object without declared or additional properties', () => {
    expect(pathsWhere((schema) => !('properties' in schema) && !('additionalProperties' in schema))).toEqual([]);
  });

  it('declares every property that it requires', () => {
    const requiresUndeclared = ({ required = [], properties = {} }: Schema): boolean =>
      (required as string[]).some((name) => !Object.hasOwn(properties as object, name));
    expect(pathsWhere(requiresUndeclared)).toEqual([]);
  });
});
