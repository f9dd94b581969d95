import {
  FIRST_PROTOCOL,
  hadFeature,
  OLDEST_SERVED_PROTOCOL,
  PROTOCOL_VERSION,
  type ProtocolFeature,
} from '@concordat/protocol';
import { FAILURE_MESSAGES, operationEntry, operationNames, type StateOperationName } from '@concordat/shared-state';
import { isInternal } from '../operation';
import type { Route } from '../routes';
import { ALL_OPERATIONS, type NamedOperation, type OperationName } from '../table';
import { callTables, fieldsOf } from './markdown';

/**
 * The operations that a client implementation needs besides those on proposals. The specification lists the fields of
 * these operations too.
 */
const ALSO_SPECIFIED: readonly string[] = ['get_health', 'get_cluster_status', 'list_epochs'] satisfies OperationName[];

const called = ALL_OPERATIONS.filter(({ answer }) => typeof answer !== 'string');

function routeLine({
  name,
  servedBy: [by],
  http,
  query,
  verb,
  raw,
  idempotent,
  waits,
  internal,
  selectedBy,
}: NamedOperation): string {
  const route = { by, http, query, verb, raw, idempotent, waits, internal, selectedBy } satisfies Record<
    keyof Route,
    unknown
  >;
  return `  "${name}": ${JSON.stringify(route)}`;
}

function pythonLines({ name, servedBy, http, query = [], idempotent, waits }: NamedOperation): string[] {
  if (http === undefined || isInternal({ servedBy })) return [];
  const inQuery = query.length > 0 ? [`query=["${query.join('", "')}"]`] : [];
  const flags = Object.entries({ idempotent, waits }).flatMap(([key, isSet]) => (isSet ? `${key}=True` : []));
  return [`    "${name}": Route(${[`"${http}"`, ...inQuery, ...flags].join(', ')}),`];
}

function pythonStateLine(op: StateOperationName): string {
  const { permission, read, repeat, route, view, reserved } = operationEntry(op);
  const texts = Object.entries({ read, repeat, route, view }).flatMap(([key, text]) =>
    text === undefined ? [] : `${key}="${text}"`,
  );
  return `    "${op}": Operation(${[`"${permission}"`, ...texts, ...(reserved ? ['reserved=True'] : [])].join(', ')}),`;
}

const ofClients = operationNames(({ permission }) => permission !== 'member');

/** Returns a Python string literal, split at spaces if it does not fit on one line, as the formatter expects. */
function pythonText(text: string): string {
  const line = (part: string): string => `            ${JSON.stringify(part)}`;
  return line(text).length < 120 ? line(text) : (text.match(/.{1,90}(?: |$)/g) ?? []).map(line).join('\n');
}

function pythonReason([reason, text]: [string, string]): string[] {
  const line = `        "${reason}": ${JSON.stringify(text)},`;
  return line.length <= 120 ? [line] : [`        "${reason}": (`, pythonText(text), '        ),'];
}

const pythonCatalogue = Object.entries(FAILURE_MESSAGES).flatMap(([code, reasons]) => [
  `    "${code}": {`,
  ...Object.entries<string>(reasons).flatMap(pythonReason),
  '    },',
]);

/** The features of all served protocols that the Python client needs, to verify old epochs and to find old tickets. */
const PAST_FEATURES: readonly ProtocolFeature[] = ['fastPath', 'stableToolKeys'];
const NEW_FEATURES = (Object.keys(FIRST_PROTOCOL) as ProtocolFeature[]).filter(
  (feature) => !hadFeature(OLDEST_SERVED_PROTOCOL, feature),
);

const pythonName = (feature: ProtocolFeature): string =>
  `"${feature.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)}"`;

const pythonFeatures = (type: string, table: string, features: readonly ProtocolFeature[]): string[] => [
  `${type} = Literal[`,
  ...features.map((feature) => `    ${pythonName(feature)},`),
  ']',
  `${table}: dict[${type}, int] = {`,
  ...features.map((feature) => `    ${pythonName(feature)}: ${FIRST_PROTOCOL[feature]},`),
  '}',
];

const pythonProtocols = [
  `PROTOCOL_VERSION = ${PROTOCOL_VERSION}`,
  `OLDEST_SERVED_PROTOCOL = ${OLDEST_SERVED_PROTOCOL}`,
  ...pythonFeatures('NewFeature', '_NEW_FEATURES', NEW_FEATURES),
  ...pythonFeatures('PastFeature', '_PAST_FEATURES', PAST_FEATURES),
];

const specified = called.filter(({ name, topic }) => topic === 'Proposals' || ALSO_SPECIFIED.includes(name));

/**
 * The generated content, by file path. It comes from the tables of operations and of protocol features, and from the
 * displayed texts of the shared state's errors. Each value is either the whole file, or its marked sections by name.
 */
export const GENERATED: Readonly<Record<string, string | Readonly<Record<string, string>>>> = {
  'libs/platform/api/src/routes.json': `{\n${called.map(routeLine).join(',\n')}\n}\n`,
  'clients/python/concordat_client/state/operations.py': {
    operations: ['STATE_OPERATIONS = {', ...ofClients.map(pythonStateLine), '}'].join('\n'),
  },
  'clients/python/concordat_client/operations.py': {
    operations: ['OPERATIONS = {', ...called.flatMap(pythonLines), '}'].join('\n'),
  },
  'clients/python/concordat_client/state/failure_catalogue.py': {
    catalogue: ['FAILURE_MESSAGES = {', ...pythonCatalogue, '}'].join('\n'),
  },
  'clients/python/concordat_client/protocol_version.py': { features: pythonProtocols.join('\n') },
  'docs/api.md': { calls: callTables() },
  'docs/specification/interfaces.md': { calls: specified.map(fieldsOf).join('\n\n') },
};
