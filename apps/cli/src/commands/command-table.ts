import { type Register } from '../session';

/** A file that registers commands. The bundler puts each `import()` into a separate chunk. */
interface CommandModule {
  /** The commands that the file adds to their parent. */
  readonly names: readonly string[];
  readonly load: () => Promise<Register>;
}

/** Every command of the CLI, by the name of its parent. The program itself has the empty name. */
export const COMMAND_MODULES: Readonly<Record<string, readonly CommandModule[]>> = {
  '': [
    { names: ['up'], load: async () => (await import('./get-started/up')).registerUp },
    { names: ['down'], load: async () => (await import('./local-swarm/down')).registerDown },
    { names: ['party'], load: async () => (await import('./party/party')).registerParty },
    { names: ['run'], load: async () => (await import('./party/run')).registerRun },
    { names: ['decide'], load: async () => (await import('./proposals/propose')).registerDecide },
    { names: ['status'], load: async () => (await import('./get-started/status')).registerStatus },
    { names: ['lock'], load: async () => (await import('./coordination/lock')).registerLock },
    { names: ['state'], load: async () => (await import('./state/state')).registerState },
    { names: ['app'], load: async () => (await import('./coordination/app')).registerApp },
    { names: ['ticket'], load: async () => (await import('./tickets/ticket')).registerTicket },
    { names: ['verify'], load: async () => (await import('./audit/verify')).registerVerify },
    { names: ['ballot'], load: async () => (await import('./coordination/ballot')).registerBallot },
    { names: ['context'], load: async () => (await import('./deployment/context')).registerContext },
    { names: ['mcp'], load: async () => (await import('./coordination/mcp')).registerMcp },
    { names: ['hook'], load: async () => (await import('./coordination/hook')).registerHook },
  ],
  client: [
    { names: ['list', 'show', 'revoke', 'free'], load: async () => (await import('./state/client')).registerClient },
    {
      names: ['grant', 'request', 'update', 'refresh'],
      load: async () => (await import('./party/party-clients')).registerClients,
    },
    { names: ['replace-key'], load: async () => (await import('./party/party-replace-key')).registerReplaceKey },
    { names: ['invite'], load: async () => (await import('./party/party-invite')).registerInvite },
    { names: ['uninvite', 'remove-person'], load: async () => (await import('./party/party-people')).registerPeople },
    { names: ['quota', 'close', 'open'], load: async () => (await import('./state/state-access')).registerStateAccess },
  ],
  member: [
    {
      names: ['join', 'leave', 'rotate', 'reputation', 'isolate', 'release'],
      load: async () => (await import('./membership/membership')).registerMembership,
    },
    { names: ['prove-key'], load: async () => (await import('./membership/prove-key')).registerProveKey },
    { names: ['upgrade'], load: async () => (await import('./membership/upgrade')).registerUpgrade },
    { names: ['what-if'], load: async () => (await import('./membership/what-if')).registerWhatIf },
    { names: ['add-node'], load: async () => (await import('./local-swarm/add-node')).registerAddNode },
    { names: ['replace-node'], load: async () => (await import('./local-swarm/replace-node')).registerReplaceNode },
    { names: ['prune'], load: async () => (await import('./deployment/prune')).registerPrune },
  ],
  operator: [
    {
      names: ['list', 'add', 'remove', 'rotate', 'threshold'],
      load: async () => (await import('./changes/operator')).registerOperator,
    },
    { names: ['change'], load: async () => (await import('./changes/change')).registerChange },
    { names: ['snapshot'], load: async () => (await import('./audit/snapshot')).registerSnapshot },
    {
      names: ['sign-succession'],
      load: async () => (await import('./membership/sign-succession')).registerSignSuccession,
    },
  ],
  guard: [
    { names: ['list', 'renew', 'dismiss'], load: async () => (await import('./changes/guard')).registerGuard },
    { names: ['appoint'], load: async () => (await import('./deployment/appoint')).registerAppoint },
    { names: ['override'], load: async () => (await import('./threats/override')).registerOverride },
    { names: ['protect'], load: async () => (await import('./threats/protect')).registerProtect },
  ],
  proposal: [
    { names: ['submit'], load: async () => (await import('./proposals/propose')).registerSubmit },
    { names: ['get'], load: async () => (await import('./proposals/get')).registerGet },
    { names: ['history'], load: async () => (await import('./proposals/history')).registerHistory },
    { names: ['why'], load: async () => (await import('./proposals/why')).registerWhy },
  ],
  audit: [
    { names: ['log'], load: async () => (await import('./audit/log')).registerLog },
    { names: ['evidence'], load: async () => (await import('./audit/evidence')).registerEvidence },
    { names: ['epochs'], load: async () => (await import('./audit/epochs')).registerEpochs },
    { names: ['swarm-key'], load: async () => (await import('./audit/swarm-key')).registerSwarmKey },
  ],
  setup: [
    { names: ['key'], load: async () => (await import('./deployment/key')).registerKey },
    { names: ['provision'], load: async () => (await import('./deployment/provision')).registerProvision },
    { names: ['genesis'], load: async () => (await import('./deployment/genesis')).registerGenesis },
    { names: ['nats-config'], load: async () => (await import('./deployment/nats-config')).registerNatsConfig },
    { names: ['secrets'], load: async () => (await import('./deployment/secrets')).registerSecrets },
    { names: ['fetch-broker'], load: async () => (await import('./local-swarm/fetch-broker')).registerFetchBroker },
  ],
  lab: [
    { names: ['demo'], load: async () => (await import('./get-started/demo')).registerDemo },
    { names: ['attack'], load: async () => (await import('./lab/attack')).registerAttack },
    { names: ['simulate'], load: async () => (await import('./lab/simulate')).registerSimulate },
    { names: ['bench'], load: async () => (await import('./lab/bench')).registerBench },
    { names: ['req'], load: async () => (await import('./lab/req')).registerReq },
  ],
};

/**
 * Registers commands without their arguments, options and actions, which is enough for the help of their parent and for
 * the suggestion after a mistyped name.
 */
const registerNames =
  (names: readonly string[]): Register =>
  (parent) => {
    for (const name of names) parent.command(name);
  };

/** Loads the commands whose full names are wanted. Of the others, only the names are registered. */
function loadCommands(isWanted: (name: string) => boolean): Promise<Register[]> {
  return Promise.all(
    Object.entries(COMMAND_MODULES).map(async ([parentName, modules]): Promise<Register> => {
      const registers = await Promise.all(
        modules.map(async ({ names, load }) =>
          names.some((name) => isWanted(`${parentName} ${name}`.trim())) ? load() : registerNames(names),
        ),
      );
      return (program, session) => {
        const parent = parentName === '' ? program : program.command(parentName);
        for (const register of registers) register(parent, session);
      };
    }),
  );
}

const isStartOf =
  (line: string) =>
  (name: string): boolean =>
    `${line} `.startsWith(`${name} `);

/** Loads every command. */
export const loadAllCommands = (): Promise<Register[]> => loadCommands(() => true);

/** Loads the command that a command line runs or shows the help of. */
export function loadCommandsFor(args: readonly string[]): Promise<Register[]> {
  // Of the options that may precede the name of a command, only `--context` takes a value.
  const words = args.filter((word, index) => !word.startsWith('-') && args[index - 1] !== '--context');
  return loadCommands(isStartOf(words.filter((word) => word !== 'help').join(' ')));
}
