// One row for each argument of the command that names a data file (Spec §20.13). In a row, `@` stands for that argument,
// and `$N` is different in each run.

/** A command line, the file that it reads, and its exit code if that is not 0. */
export type InputRow = readonly [line: string, file: string, exitCode?: number];

/** `other.json` is JSON of no known format. It shows that a command reads its input, where a valid one has lasting effects. */
const OTHER = 'other.json';

const withEpochs = (...lines: string[]): InputRow[] => lines.map((line) => [`${line} --epochs @`, 'epochs.json']);

export const INPUTS: readonly InputRow[] = [
  ['verify @', 'decision.json'],
  ['verify @', 'saved.snapshot'],
  ['verify decision.json --genesis @', 'genesis.json'],
  ['verify compact.json --swarm-key @', 'swarm-key.json'],
  ['verify receipt.json --arguments-file @', OTHER],
  ...withEpochs('verify decision.json', 'ballot verify ballot.json', 'audit evidence --file evidence.bin'),
  ...withEpochs('audit log tickets', 'audit log verify', 'audit log prove 0', 'audit log export log-$N'),
  ...withEpochs('audit log import log.jsonl --data log-$N'),
  ['state get a --genesis @', 'genesis.json'],
  ['state limits --keys 5000 --out change-$N --genesis @', 'genesis.json'],
  ['state put put --from @', OTHER],
  ['state create key-$N --from @', OTHER],
  ['state update a --revision 999 --from @', OTHER, 1],
  ['state txn --from @', 'txn.json'],
  ['state import @ --dry-run', 'keys.jsonl'],
  ['state export --snapshot @', 'saved.snapshot'],
  ['app deploy app-$N @', 'app.mjs'],
  ['app call one echo --from @', OTHER],
  ['app query one echo --from @', OTHER],
  ['app restore one @ --out change-$N', 'app.jsonl'],
  ['ticket request --kind free --once key-$N --arguments-file @', OTHER],
  ['ticket request --kind free --once key-$N --arguments 1 --salt-file @', 'salt.txt'],
  ['ticket run --kind free --once key-$N --salt-file @ -- true', 'salt.txt'],
  ['ticket vote $OPEN approve --key member.json --arguments-file @', OTHER, 1],
  ['ticket vote $OPEN approve --key member.json --arguments 1 --salt-file @', 'salt.txt', 1],
  ['ticket watch --webhook-file @', OTHER, 2],
  ['ticket watch --webhook $MEMBER --webhook-secret-file @', OTHER, 2],
  ['ticket policy set @', OTHER, 2],
  ['ballot open Why? --choice a --choice b --voters @', 'voters.txt'],
  ['ballot verify @', 'ballot.json'],
  ['hook --rules @', OTHER, 2],
  ['up --data swarm-$N --from-snapshot @', OTHER, 1],
  ['setup provision --nodes 1 --out provisioned-$N --from-snapshot @', 'saved.snapshot'],
  ['setup genesis --nodes 1 --keys keys-$N --from-snapshot @', 'saved.snapshot'],
  ['setup nats-config --update @', 'nats.conf'],
  ['setup secrets take @ --out taken-$N', OTHER, 2],
  ['party init omega --host localhost --dir party-$N --join @', 'genesis.json'],
  ['party found --swarm joint --dir alpha @', OTHER, 2],
  ['party found --swarm joint --dir alpha other.json --stopped-at 2020-01-01T00:00:00Z --from-snapshot @', OTHER, 1],
  ['party trust --dir alpha @', OTHER, 2],
  ['context follow @ --context old --pin-epoch 0', OTHER, 1],
  ['context follow succession.json @ --context agent/context.json --pin-epoch 0', OTHER, 2],
  ['context follow other.json --context old --epochs @', 'epochs.json', 1],
  ['client request node-0/new --key member.json --genesis @', 'genesis.json'],
  ['client grant new --out client-$N --request @', OTHER, 2],
  ['client replace-key agent --out client-$N --request @', OTHER, 2],
  ['member join --node-id new --out change-$N --proof @', 'key-proof.json'],
  ['member rotate --node-id node-1 --out change-$N --proof @', OTHER, 2],
  ['member isolate --node-id node-3 --out change-$N --evidence @', 'evidence.bin'],
  ['guard override isolate --node-id node-3 --out change-$N --evidence @', 'evidence.bin'],
  ['operator add eve --public-key $KEY --operator-threshold 2 --out change-$N --appointment @', OTHER, 2],
  ['operator remove $OPERATOR --out change-$N --appointment @', OTHER, 2],
  ['operator rotate $OPERATOR --public-key $KEY --out change-$N --appointment @', OTHER, 2],
  ['operator threshold 2 --out change-$N --appointment @', OTHER, 2],
  ['operator change show @', 'change.json'],
  ['operator change sign @', 'change.json'],
  ['operator change submit @', 'signed.json'],
  ['operator snapshot verify @', 'saved.snapshot'],
  ['operator sign-succession $SIGNER --out succession-$N --snapshot saved.snapshot --successor @', 'next.json'],
  ['operator sign-succession $SIGNER --out succession-$N --successor next.json --snapshot @', 'saved.snapshot'],
  [
    'operator sign-succession $SIGNER --out succession-$N --successor next.json --snapshot saved.snapshot --genesis @',
    'genesis.json',
  ],
  ...withEpochs('operator sign-succession $SIGNER --out succession-$N --successor next.json --snapshot saved.snapshot'),
  ['audit log tickets @', 'log.jsonl'],
  ['audit log verify @', 'log.jsonl'],
  ['audit log verify --earlier @', 'log.jsonl'],
  ['audit log import @ --data log-$N', 'log.jsonl'],
  ['audit evidence --file @', 'evidence.bin'],
];

/** A command line, and a command that must accept the output as the file `got`. */
export type OutputRow = readonly [line: string, check: string, isPublic?: true];

const VERIFY = 'concordat verify got';
const JSON_FILE = `"$NODE" -e 'JSON.parse(fs.readFileSync("got", "utf8"))'`;

const changes = (...lines: string[]): OutputRow[] => lines.map((line) => [`${line} --out @`, JSON_FILE]);

export const OUTPUTS: readonly OutputRow[] = [
  ['decide 1 --cert @', VERIFY],
  ['proposal submit 1 --cert @', VERIFY],
  ['proposal get $PROPOSAL --cert @', VERIFY],
  ['state get a --proof @', VERIFY],
  ['ticket receipt $ENDED --out @', VERIFY],
  ['ballot tally $BALLOT --out @', VERIFY],
  ['operator snapshot save @', VERIFY],
  ['state export a/ --out @', 'cmp got keys.jsonl'],
  ['app export one --out @', 'concordat app restore one got --out change-$N'],
  ['audit log export @', 'concordat audit log verify got'],
  ['audit log tickets --export @', 'concordat audit log verify got'],
  ['audit evidence --file evidence.bin --out @', 'concordat audit evidence --file got'],
  ['audit epochs --out @', 'concordat verify decision.json --epochs got', true],
  ['audit swarm-key --out @', 'concordat verify compact.json --swarm-key got', true],
  ['audit swarm-key --checkpoint @', 'concordat verify got --swarm-key swarm-key.json', true],
  ['setup genesis --nodes 1 --keys keys-$N --out @', JSON_FILE, true],
  ['setup nats-config --update nats.conf --out @', 'cmp got nats.conf'],
  ['member prove-key --node-id new --key member.json --out @', JSON_FILE, true],
  ['operator sign-succession $SIGNER --successor next.json --snapshot saved.snapshot --out @', VERIFY, true],
  ['guard appoint --role security-monitor --public-key $KEY --until $UNTIL --out @', JSON_FILE, true],
  ['guard protect --duration 1s --out @', JSON_FILE, true],
  ['client replace-key agent --out client-$N --change-file @', 'concordat operator change show got'],
  ...changes('ticket revoke $OPEN', 'ticket settle $OPEN done', 'ticket halt --all', 'ticket resume --all'),
  ...changes('ticket policy set more --rule 0', 'ticket policy update free --add-kind also'),
  ...changes('ticket budget set money 10 --window 1d', 'ticket budget restart money'),
  ...changes('state txn --from txn.json', 'state revoke 1', 'state namespace b/ --closed', 'state limits --keys 5000'),
  ...changes('app deploy two app.mjs', 'app rollback one', 'app pause one', 'app resume one'),
  ...changes('app restore one app.jsonl', 'app remove one --force'),
  ...changes('client revoke node-0/agent', 'client free node-0/agent', 'client quota node-0 --leases 5'),
  ...changes('client close', 'client open'),
  ...changes('member join --node-id new --proof key-proof.json', 'member leave --node-id node-3'),
  ...changes('member rotate --node-id node-1 --key member.json', 'member release --node-id node-3'),
  ...changes('member reputation --node-id node-2 --score 0.5 --reason slow'),
  ...changes('member isolate --node-id node-3 --evidence evidence.bin'),
  ...changes('operator add eve --public-key $KEY', 'operator rotate $OPERATOR --public-key $KEY'),
  ...changes('operator remove $OPERATOR', 'operator threshold 1'),
  ...changes('operator change withdraw $CHANGE'),
  ...changes('guard renew $GUARD --until $UNTIL', 'guard dismiss $GUARD'),
  ...changes('guard override isolate --node-id node-3 --evidence evidence.bin'),
  ...changes('guard override release --node-id node-3', 'guard override view-change', 'guard override level maximum'),
];

/** Outputs that the suite's swarm has no occasion for. These command lines fail, and must then write nothing. */
export const REFUSED_OUTPUTS: readonly string[] = [
  'member upgrade --out @',
  'operator change approve $UNSUBMITTED --out @',
  'party add omega --dir alpha --out @',
  'party remove omega --dir alpha --out @',
  'party replace alpha omega --dir alpha --out @',
];

/** Arguments that cannot be `-`. The unit test of `file-arguments.ts` has every private key and directory. */
export const PATHS_ONLY: readonly string[] = [
  'setup key @',
  'mcp --rules @ -- true',
  'mcp --url $MEMBER --auth-file @',
  ...['--genesis', '--ca', '--token-file', '--nats-ca', '--nats-cert'].map((flag) => `context add new ${flag} @`),
];
