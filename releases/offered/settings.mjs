import { z } from 'zod';

/** Sample values for settings that have a special text format. */
const TEXTS = {
  NODE_ID: ['node-0'],
  NATS_URL: ['nats://127.0.0.1:4222', 'nats://user:password@a.example:4222,tls://b.example:4222'],
  NATS_JETSTREAM_DOMAIN: ['hub'],
  HTTP_HOST: ['127.0.0.1', '::', 'localhost'],
  HTTP_NAMES: ['node-0,node-0.example.org'],
  PAGE_URLS: ['http://127.0.0.1:8002,http://127.0.0.1:8100'],
  CORS_ORIGINS: ['https://example.org, http://127.0.0.1:3000'],
  CONSENSUS_PROTOCOL: ['pbft', 'hotstuff'],
  RETAIN_MEBIBYTES: ['auto', '0', '16'],
  DISK_RESERVE_MEBIBYTES: ['auto', '0', '1'],
  AUDIT_RETENTION_DAYS: ['auto', '1', '3660'],
  ARCHIVE_MEBIBYTES_MAX: ['auto', '4', '1048576'],
  TRACES_URL: ['http://127.0.0.1:4318/v1/traces'],
  TRACES_RATIO: ['0', '0.01', '1'],
};
const ANY_PATH = ['/data/some-file'];

const json = (schema, io) => z.toJSONSchema(schema, { io, unrepresentable: 'any' });

/** Returns sample values that a setting accepts: all values of an enum, or the minimum and maximum of a number. */
function samplesOf(name, schema) {
  const { enum: words, minimum, maximum } = { ...json(schema, 'input'), ...json(schema, 'output') };
  if (words !== undefined) return words;
  if (schema.safeParse('true').data === true) return ['true', 'false'];
  if (minimum !== undefined && maximum !== undefined) return [String(minimum), String(maximum)];
  return TEXTS[name] ?? (schema.safeParse('0.5').success && name.startsWith('DETECT_') ? ['0.5', '1000'] : ANY_PATH);
}

/** Returns sample values for each setting, keyed by its name. */
export const acceptedBy = (schemas) =>
  Object.fromEntries(Object.entries(schemas).map(([name, schema]) => [name, samplesOf(name, schema)]));

/**
 * Returns one message for each setting or value in `accepted` that `schemas` does not accept. `accepted` lists the
 * sample values that an earlier release accepted.
 */
export const refusedOf = (schemas, accepted) =>
  Object.entries(accepted).flatMap(([name, texts]) =>
    schemas[name] === undefined
      ? [`the setting ${name} is gone`]
      : texts.filter((text) => !schemas[name].safeParse(text).success).map((text) => `${name}=${text} is refused`),
  );
