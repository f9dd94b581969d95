import { type Register } from '../session';

/** A file that registers commands. The bundler puts each `import()` into a separate chunk. */
interface CommandModule {
  /** The top-level commands that the file registers, each as its name followed by its aliases: `name|alias`. */
  readonly names: readonly string[];
  readonly load: () => Promise<Register>;
}

/** Every command of the CLI. */
export const COMMAND_MODULES: readonly CommandModule[] = [
  { names: ['up'], load: async () => (await import('./get-started/up')).registerUp },
  { names: ['down'], load: async () => (await import('./local-swarm/down')).registerDown },
  { names: ['demo'], load: async () => (await import('./get-started/demo')).registerDemo },
  { names: ['genesis'], load: async () => (await import('./deployment/genesis')).registerGenesis },
  { names: ['provision'], load: async () => (await import('./deployment/provision')).registerProvision },
  { names: ['party'], load: async () => (await import('./party/party')).registerParty },
  { names: ['run'], load: async () => (await import('./party/run')).registerRun },
  { names: ['nats-config'], load: async () => (await import('./deployment/nats-config')).registerNatsConfig },
  { names: ['prune'], load: async () => (await import('./deployment/prune')).registerPrune },
  { names: ['fetch-broker'], load: async () => (await import('./local-swarm/fetch-broker')).registerFetchBroker },
  { names: ['propose', 'decide'], load: async () => (await import('./proposals/propose')).registerPropose },
  { names: ['status'], load: async () => (await import('./get-started/status')).registerStatus },
  { names: ['get'], load: async () => (await import('./proposals/get')).registerGet },
  { names: ['why'], load: async () => (await import('./proposals/why')).registerWhy },
  { names: ['history'], load: async () => (await import('./proposals/history')).registerHistory },
  { names: ['lock'], load: async () => (await import('./coordination/lock')).registerLock },
  { names: ['state'], load: async () => (await import('./state/state')).registerState },
  { names: ['app'], load: async () => (await import('./coordination/app')).registerApp },
  { names: ['client'], load: async () => (await import('./state/client')).registerClient },
  { names: ['ticket'], load: async () => (await import('./tickets/ticket')).registerTicket },
  { names: ['verify'], load: async () => (await import('./audit/verify')).registerVerify },
  { names: ['snapshot'], load: async () => (await import('./audit/snapshot')).registerSnapshot },
  { names: ['epochs'], load: async () => (await import('./audit/epochs')).registerEpochs },
  { names: ['evidence'], load: async () => (await import('./audit/evidence')).registerEvidence },
  { names: ['log'], load: async () => (await import('./audit/log')).registerLog },
  { names: ['swarm-key'], load: async () => (await import('./audit/swarm-key')).registerSwarmKey },
  { names: ['ballot'], load: async () => (await import('./coordination/ballot')).registerBallot },
  { names: ['key'], load: async () => (await import('./deployment/key')).registerKey },
  { names: ['appoint'], load: async () => (await import('./deployment/appoint')).registerAppoint },
  { names: ['context'], load: async () => (await import('./deployment/context')).registerContext },
  { names: ['secrets'], load: async () => (await import('./deployment/secrets')).registerSecrets },
  {
    names: ['join', 'leave', 'rotate', 'reputation', 'isolate', 'release'],
    load: async () => (await import('./membership/membership')).registerMembership,
  },
  {
    names: ['sign-succession|succeed'],
    load: async () => (await import('./membership/sign-succession')).registerSignSuccession,
  },
  { names: ['prove-key'], load: async () => (await import('./membership/prove-key')).registerProveKey },
  { names: ['operator'], load: async () => (await import('./changes/operator')).registerOperator },
  { names: ['guard'], load: async () => (await import('./changes/guard')).registerGuard },
  { names: ['change'], load: async () => (await import('./changes/change')).registerChange },
  { names: ['upgrade'], load: async () => (await import('./membership/upgrade')).registerUpgrade },
  { names: ['what-if'], load: async () => (await import('./membership/what-if')).registerWhatIf },
  { names: ['add-node'], load: async () => (await import('./local-swarm/add-node')).registerAddNode },
  { names: ['replace-node'], load: async () => (await import('./local-swarm/replace-node')).registerReplaceNode },
  { names: ['override'], load: async () => (await import('./threats/override')).registerOverride },
  { names: ['protect'], load: async () => (await import('./threats/protect')).registerProtect },
  { names: ['attack'], load: async () => (await import('./lab/attack')).registerAttack },
  { names: ['mcp'], load: async () => (await import('./coordination/mcp')).registerMcp },
  { names: ['hook'], load: async () => (await import('./coordination/hook')).registerHook },
  { names: ['req'], load: async () => (await import('./lab/req')).registerReq },
  { names: ['bench'], load: async () => (await import('./lab/bench')).registerBench },
  { names: ['simulate'], load: async () => (await import('./lab/simulate')).registerSimulate },
];

/** Loads every command. */
export const loadAllCommands = (): Promise<Register[]> => Promise.all(COMMAND_MODULES.map(({ load }) => load()));

/**
 * Registers commands without their arguments, options and actions, which is enough for the main help and for the
 * suggestion after a mistyped name.
 */
const registerNames =
  (names: readonly string[]): Register =>
  (program) => {
    for (const [name = '', ...aliases] of names.map((each) => each.split('|'))) program.command(name).aliases(aliases);
  };

/** Loads the command that a command line runs or shows the help of. Of the others, only the names are registered. */
export function loadCommandsFor(args: readonly string[]): Promise<Register[]> {
  // Of the program's own options, only `--context` takes a value. The first other word is the command.
  const [first, second] = args.filter(
    (argument, index) => !argument.startsWith('-') && args[index - 1] !== '--context',
  );
  const name = (first === 'help' ? second : first) ?? '';
  return Promise.all(
    COMMAND_MODULES.map(async ({ names, load }) =>
      names.some((each) => each.split('|').includes(name)) ? load() : registerNames(names),
    ),
  );
}
