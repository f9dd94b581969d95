import { type ServiceName } from '@concordat/local-swarm';
import { readText, usageError } from '@concordat/tooling';
import SETTING_NAMES from './setting-names.json';

const ASSIGNMENT = /^(?:export\s+)?([A-Za-z_]\w*)\s*=\s*(.*)$/;
/** A quoted or a bare value, and then a comment. A bare value cannot contain `#`, where other parsers would end it. */
const VALUE = /^(?:"([^"]*)"|'([^']*)'|([^"'`#][^#]*?)?)(?:(?:^|\s+)#.*)?$/;
/** The variables that Node.js and the system's libraries read. */
const OF_RUNTIME =
  /^(NODE_(OPTIONS|ENV|EXTRA_CA_CERTS|(DEBUG|NO|USE|TLS|COMPILE)\w*)|(MALLOC|UV|LD|LC|SSL|OPENSSL)_\w+|TZ|LANG|TMPDIR|PATH|HOME|NO_COLOR|(HTTPS?|NO)_PROXY|(https?|no)_proxy)$/;

/** A NATS server's configuration can refer to any variable. */
const isRead = (service: ServiceName, name: string): boolean =>
  service === 'broker' || SETTING_NAMES[service].includes(name) || OF_RUNTIME.test(name);

/**
 * Reads a file of `NAME=value` lines. With `service`, that service must know each name. Throws a CliError for a line that
 * would have no effect. The error never quotes a value, or a line that may be a secret.
 */
export function readSettingsFile(file: string, service?: ServiceName): Record<string, string> {
  const settings = new Map<string, string>();
  const lines = readText(file, 'settings file').split(/\r\n?|\n/);
  for (const [index, line] of lines.map((each) => each.trim()).entries()) {
    if (line === '' || line.startsWith('#')) continue;
    const invalid = (problem: string): Error => usageError(`${file}, line ${index + 1}: ${problem}.`);
    const [, name, text = ''] = ASSIGNMENT.exec(line) ?? [];
    if (name === undefined) throw invalid('write NAME=value, or begin a comment with #');
    const shown = /^[A-Z_]+$/.test(name) ? name : 'this name';
    if (service !== undefined && !isRead(service, name))
      throw invalid(`${shown} is not a setting of the ${service}: correct it, or remove the line`);
    const parts = VALUE.exec(text);
    if (parts === null)
      throw invalid(`enclose the whole value of ${shown} in one pair of quotation marks, on one line`);
    const value = parts[1] ?? parts[2] ?? parts[3] ?? '';
    if ((settings.get(name) ?? value) !== value)
      throw invalid(`an earlier line gives ${shown} another value: remove one`);
    settings.set(name, value);
  }
  return Object.fromEntries(settings);
}
