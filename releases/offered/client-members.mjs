import { readFileSync } from 'node:fs';
import ts from 'typescript';

/**
 * The classes of the client API that `connect` returns. `prefix` is the property path from the client object to an
 * instance of the class.
 */
const CLASSES = [
  { prefix: '', name: 'SwarmClient', file: 'swarm/swarm-client.ts' },
  { prefix: 'ballots.', name: 'SwarmBallots', file: 'swarm/ballots.ts' },
  { prefix: 'state.', name: 'SwarmState', file: 'state/swarm-state.ts' },
  { prefix: 'tickets.', name: 'SwarmTickets', file: 'tickets/swarm-tickets.ts' },
];

const isPublic = (member) =>
  (ts.getCombinedModifierFlags(member) & ts.ModifierFlags.NonPublicAccessibilityModifier) === 0 &&
  ts.getJSDocDeprecatedTag(member) === undefined;

function publicMembersOf({ prefix, name, file }) {
  const text = readFileSync(new URL(`../../libs/sdk/client/src/${file}`, import.meta.url), 'utf8');
  const { statements } = ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true);
  const declared = statements.find((statement) => ts.isClassDeclaration(statement) && statement.name?.text === name);
  if (declared === undefined) throw new Error(`${file} does not declare the class ${name}`);
  return declared.members
    .filter((member) => member.name !== undefined && ts.isIdentifier(member.name) && isPublic(member))
    .map((member) => `${prefix}${member.name.text}`);
}

/**
 * Returns the client's public methods and properties, such as `decide` and `state.put`. Private and deprecated members are
 * not part of a release's interface.
 */
export const clientMembers = () => [...new Set(CLASSES.flatMap(publicMembersOf))].sort();
