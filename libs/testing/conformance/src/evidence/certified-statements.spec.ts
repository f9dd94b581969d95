import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { nativeHash, MessageVerifiers } from '@concordat/crypto';
import { certifiedStatements, type SignedStatement } from '@concordat/evidence';
import {
  CERTIFIED_KINDS,
  epochOfMessage,
  Epochs,
  fromHex,
  genesisFromJson,
  isRejection,
  swarmId,
  type EngineName,
} from '@concordat/protocol';

const GOLDEN = join(__dirname, '../../../../core/protocol/golden');
const golden = (name: string): { readonly fields: unknown; readonly hex: string } =>
  JSON.parse(readFileSync(join(GOLDEN, `${name}.json`), 'utf8')) as { fields: unknown; hex: string };

/**
 * Summarizes the statements in the certificates of a golden message. Statements with an invalid signature are marked.
 */
function inside(name: string, engine: EngineName): string[] {
  const genesis = genesisFromJson(golden(engine === 'pbft' ? 'genesis' : 'genesis-hotstuff').fields);
  const epochs = new Epochs(nativeHash, genesis.table);
  const messageVerifiers = new MessageVerifiers(epochs, swarmId(nativeHash, genesis));
  const bytes = fromHex(golden(`message-${name}`).hex);
  const message = messageVerifiers.verify(bytes, epochOfMessage(bytes));
  if (isRejection(message)) throw new Error(`${name}: ${message.reason}`);
  const said = certifiedStatements(nativeHash, epochs, message);
  const text = ({ statement, signature }: SignedStatement): string => {
    const { kind, view, sequence, sender } = statement;
    const isGenuine = CERTIFIED_KINDS.has(kind) && messageVerifiers.verifyStatement(statement, signature);
    return `${kind} ${String(view)}/${String(sequence)} of ${String(sender)}${isGenuine ? '' : ', forged'}`;
  };
  return said.map(text);
}

const of = (what: string, ...senders: readonly number[]): string[] =>
  senders.map((sender) => `${what} of ${String(sender)}`);

const VOTES = of('vote 5/9', 0, 1, 3);
const TIMEOUTS = of('timeout 7/0', 0, 1, 3);

/** Every kind of message that contains certificates. */
const ROWS: readonly (readonly [name: string, engine: EngineName, statements: readonly string[]])[] = [
  ['decided', 'pbft', of('commit 0/9', 0, 2, 3)],
  ['new-view', 'pbft', [...of('prePrepare 2/9', 2), ...of('prePrepare 2/10', 2), ...of('prePrepare 2/11', 2)]],
  [
    'view-change',
    'pbft',
    [
      ...of('checkpoint 0/8', 0, 1, 3),
      ...of('prePrepare 0/9', 0),
      ...of('prepare 0/9', 1, 2),
      ...of('prePrepare 1/11', 1),
      ...of('prepare 1/11', 0, 2, 3),
    ],
  ],
  ['snapshot', 'pbft', of('checkpoint 0/16', 0, 1, 2)],
  ['epoch-change', 'pbft', of('checkpoint 0/32', 0, 1, 2)],
  ['decided-chained', 'hotstuff', of('vote 7/11', 0, 1, 3)],
  ['proposal', 'hotstuff', VOTES],
  ['proposal-after-timeout', 'hotstuff', [...VOTES, ...TIMEOUTS]],
  ['timeout', 'hotstuff', [...VOTES, ...TIMEOUTS]],
  ['sync-info', 'hotstuff', VOTES],
  ['stable', 'hotstuff', of('checkpoint 0/8', 0, 1, 3)],
];

describe('extracting signed votes from the quorum certificates inside a message', () => {
  it.each(ROWS)(
    'returns the expected votes with valid signatures (sample message "%s", engine %s)',
    (name, engine, statements) => expect(inside(name, engine)).toEqual(statements),
  );
});
