import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { constants, createContext, runInContext } from 'node:vm';

/*
 * Runs the browser bundle in a sandbox that has the standard browser globals and no Node.js APIs. Certificates and
 * results are passed in and out as text, so that no Node.js object enters the sandbox.
 */
const golden = (library: string, file: string): string => {
  const { fields } = JSON.parse(readFileSync(join(__dirname, '../../..', library, 'golden', file), 'utf8')) as {
    fields: unknown;
  };
  return JSON.stringify(fields);
};

interface Verdict {
  readonly holds: boolean;
  readonly reason?: string;
}
type Verify = (text: string, genesis: string, chain?: string, swarmKey?: string) => Verdict;

const CHECK = `
  self.check = (text, genesisText, chainText, keyText) => {
    const { genesisFromJson, portablePrimitives, verifyBallotText, verifyDecisionText, verifyEpochChain, verifySwarmSignedText } = concordat;
    const genesis = genesisFromJson(JSON.parse(genesisText));
    const primitives = portablePrimitives(genesis.table.signatureScheme);
    const across = chainText === undefined ? {} : { chain: JSON.parse(chainText) };
    const { format } = JSON.parse(text);
    const verdict =
      format === 'concordat.ballot.v1' ? verifyBallotText(text, genesis, primitives, across)
      : format === 'concordat.epochs.v1' ? verifyEpochChain(genesis, primitives, { chain: JSON.parse(text) })
      : keyText === undefined ? verifyDecisionText(text, genesis, primitives, across)
      : verifySwarmSignedText(text, JSON.parse(keyText), genesis, primitives, across);
    return JSON.stringify({ holds: verdict.holds, reason: verdict.reason });
  };
`;

describe('browser bundle of the verifier', () => {
  let code = '';
  let check: Verify;

  beforeAll(() => {
    code = execFileSync(process.execPath, [join(__dirname, 'testing/bundle-verifier.mjs')], {
      maxBuffer: 1 << 24,
    }).toString();
    // An ordinary global object is several times faster than a contextified one.
    const browser = Object.assign(createContext(constants.DONT_CONTEXTIFY), { TextDecoder, TextEncoder });
    runInContext(`globalThis.self = globalThis;\n${code}\n${CHECK}`, browser);
    const asked = runInContext('self.check', browser) as (...texts: readonly (string | undefined)[]) => string;
    check = (...texts) => JSON.parse(asked(...texts)) as Verdict;
  });

  it('references no Node.js API', () => expect(code).not.toMatch(/node:|\brequire\(|\bBuffer\b|\bprocess\./));

  const epochs = golden('sdk/client', 'epochs.json');
  const genesis = golden('core/protocol', 'genesis.json');
  const rows: readonly (readonly [string, Parameters<Verify>])[] = [
    ['a decision', [golden('sdk/client', 'decision.json'), genesis]],
    ['a chain of epochs', [epochs, genesis]],
    ['a decision of a later epoch', [golden('sdk/client', 'decision-epoch-1.json'), genesis, epochs]],
    [
      'a decision of protocol 3',
      [golden('sdk/client', 'decision-operators.json'), genesis, golden('sdk/client', 'epochs-operators.json')],
    ],
    [
      'a HotStuff decision',
      [golden('sdk/client', 'decision-hotstuff.json'), golden('core/protocol', 'genesis-hotstuff.json')],
    ],
    [
      'a decision with an aggregate signature',
      [golden('sdk/client', 'decision-aggregate.json'), golden('core/protocol', 'genesis-aggregate.json')],
    ],
    [
      'a compact decision',
      [golden('sdk/client', 'decision-compact.json'), genesis, epochs, golden('sdk/client', 'swarm-key.json')],
    ],
    ['the outcome of an open ballot', [golden('sdk/client', 'ballot-open.json'), genesis]],
    ['the result of a secret ballot', [golden('sdk/client', 'ballot.json'), genesis]],
  ];

  it.each(rows)('accepts %s, and rejects it with a changed signature', (_, [text, ...trusted]) => {
    expect(check(text, ...trusted)).toEqual({ holds: true });
    const at = text.lastIndexOf('"signature":"') + 30;
    const changed = `${text.slice(0, at)}${text[at] === 'A' ? 'B' : 'A'}${text.slice(at + 1)}`;
    expect(check(changed, ...trusted).holds).toBe(false);
  });
});
