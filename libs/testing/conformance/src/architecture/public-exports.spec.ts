import * as client from '@concordat/client';
import * as testing from '@concordat/client/testing';
import * as verify from '@concordat/client/verify';
import { filesIn, textOf } from './repository-files';

// Every later release must keep each name in these lists.
const ROOT = `
  connect SwarmClient JsonText decisionText
  requireApproval withTicket actionDigest ticketLink
  fileStore sqliteStore postgresStore transactionStore storedGrant STALE_FENCE
  MemoryAppStore
  admissionBytes POOL changeRequest askMembers getSwarmSecurityStatus
  SwarmError StateError EffectError RefusedRequest NotDecidedError
  UnreachableError NotSentError UnknownOutcomeError UnprovenError`;
const VERIFY = `
  verifyDecision verifyDecisionText verifyBatch verifyReceipt verifyGrant verifyKeyProof
  verifyBallot verifyBallotText verifyBallotPaper
  verifyEpochChain verifySuccession verifySuccessionText
  verifySwarmKey verifySwarmShares verifySwarmPart verifySwarmSignedText verifyCompactDecision verifyCheckpointProof
  verifyLogFile verifyEntry verifyEvidence verifyEvidenceText verifyEvidenceBytes
  genesisFromJson epochTableFromJson parseExactly readLogText fetchEpochChain
  portablePrimitives verifierPrimitives CertificateError`;
const TESTING = 'testSwarm testApp';

const IMPORT = /(?:import|const) \{([^}]*)\} (?:from |= require\()'@concordat\/client(\/verify)?'/g;

it.each([
  ['@concordat/client', client, ROOT],
  ['@concordat/client/verify', verify, VERIFY],
  ['@concordat/client/testing', testing, TESTING],
])('%s has exactly the listed values', (_, exported, listed) => {
  expect(Object.keys(exported).sort()).toEqual(listed.trim().split(/\s+/).sort());
});

it('the guides and examples import only exported values', () => {
  const files = ['README.md', 'libs/sdk/client/README.md', ...filesIn(['docs'], /\.(md|[cm]?[jt]s)$/)];
  const imported = files.flatMap((file) =>
    [...textOf(file).matchAll(IMPORT)].flatMap(([, names = '', subpath]) =>
      (names.replace(/\b(type|as) \w+/g, '').match(/\w+/g) ?? []).map((name) => ({ file, name, subpath })),
    ),
  );
  expect(imported.map(({ name }) => name)).toContain('requireApproval');
  expect(imported.filter(({ name, subpath }) => !(name in (subpath ? verify : client)))).toEqual([]);
});
