import {
  type AccessProver,
  accessProver,
  addressVariables,
  checkGenesis,
  type NamedAddress,
  type NamedContext,
  provableMembers,
  readContext,
  type Selection,
  whyOverridden,
} from '@concordat/client/internal';
import { createClientSigner, nativeHash, signatureSuite } from '@concordat/crypto';
import { type Genesis, swarmId } from '@concordat/protocol';
import { CliError, EXIT, readBytes, readGenesisFile, resolving, shellWord } from '@concordat/tooling';
import { type Command } from 'commander';
import { selectorOf } from '../discovery/choose-swarm';
import { type SwarmQuery } from '../discovery/find-swarm';
import { identityIn, knownSwarms } from '../discovery/known-swarms';
import { type Session, tokenOf } from '../session';
import { clientKeyFile, KEY_SETTING, readKeyFor } from '../state/client-key';
import { ContextTarget } from './context-target';

/** What a command's options say about its swarm. */
export interface ContextQuery extends Pick<SwarmQuery, 'addresses' | 'genesis'> {
  /** The member that `--server` names. */
  readonly member?: string | undefined;
  /** True if the command will contact a member over HTTP. */
  readonly needsMember?: boolean;
}

/** Returns the id of the swarm that a genesis file defines. Throws a CliError if the file is unusable. */
export function swarmIdIn(genesis: string): string {
  // For a missing file, `readGenesisFile` would advise the user to select a local swarm.
  readBytes(genesis, 'genesis');
  return swarmId(nativeHash, readGenesisFile(genesis));
}

/**
 * Decides whether the selected context applies to a command line. A context applies as a whole or not at all, so its
 * credentials are never combined with an address from elsewhere. Every method rejects with a CliError on a conflict.
 */
export class ContextChoice {
  /** The context is read once, so that a running server stays with its swarm. */
  private readonly context: NamedContext;
  private readonly variables: readonly NamedAddress[];
  private hasApplied = false;

  constructor(
    private readonly selection: Selection,
    private readonly session: Session,
    /** The value of `--key`. */
    private readonly ownKey: string | undefined,
  ) {
    const context = resolving(() => readContext(selection.name, session.env));
    const hasKey = (ownKey ?? session.setting(KEY_SETTING)) !== undefined;
    this.context = { ...context, members: provableMembers(context, hasKey) };
    this.variables = addressVariables(session.env, selection);
  }

  /** True if the user has selected the directory of a local swarm. */
  get isLocal(): boolean {
    return this.context.localFolder !== undefined;
  }

  /** Points the session and the command's options at the context's swarm. Returns false if it does not apply. */
  async apply(command: Command, query: ContextQuery): Promise<boolean> {
    const { context, session } = this;
    if (!this.hasApplied && !this.fits(query)) return false;
    const isIdentified = query.genesis !== undefined || [...query.addresses, ...this.variables].length > 0;
    if (!this.hasApplied && !isIdentified) await this.checkLocalSwarms();
    this.hasApplied = true;
    const genesis = query.genesis ?? context.genesis;
    const checked = resolving(() => checkGenesis(context, genesis));
    command.setOptionValue('genesis', genesis);
    if (takesOperatorKey(command)) command.setOptionValue('operatorKey', context.operatorKey);
    const member = query.member ?? this.variables.find(({ isMember }) => isMember)?.url;
    const again = ['--context', context.name, ...(query.member === undefined ? [] : ['--server', query.member])];
    const { source } = this.selection;
    const choice = { isNamed: source === '--context', isCurrentContext: source === 'concordat context use', again };
    session.target = new ContextTarget(context, choice, () => this.proverFor(checked), member);
    if (query.needsMember === true) await session.target.chooseMember(tokenOf(session));
    return true;
  }

  /**
   * Returns the directory of the context's swarm, for a command that works only on a local swarm. Returns undefined if
   * the context does not apply.
   */
  async localFolder(query: ContextQuery): Promise<string | undefined> {
    if (!this.fits(query)) return undefined;
    const { name, swarmId: id, localFolder } = this.context;
    if (localFolder !== undefined) return localFolder;
    const [swarm, copy] = (await knownSwarms(this.session.env)).filter((each) => each.id === id);
    if (swarm !== undefined && copy === undefined) return swarm.folder;
    throw new CliError(
      EXIT.usage,
      'NO_SWARM',
      `this command needs a swarm that \`up\` runs on this machine, but \`${this.selection.source}\` selects the context ${name}: choose a local swarm with --swarm or --data.`,
    );
  }

  private fits({ addresses, genesis }: ContextQuery): boolean {
    const { context, selection, variables } = this;
    const isOtherGenesis = genesis !== undefined && identityIn(genesis)?.id !== context.swarmId;
    const reason = resolving(() => whyOverridden(selection, context, variables, { addresses, isOtherGenesis }));
    if (reason === undefined) return true;
    this.notify('context_not_used', `${reason}, so the context and its credentials are not used`);
    return false;
  }

  /** The user may have chosen the current context weeks ago, and now mean the swarm of the working directory. */
  private async checkLocalSwarms(): Promise<void> {
    if (this.selection.source !== 'concordat context use') return;
    const { name, swarmId: id } = this.context;
    const known = await knownSwarms(this.session.env);
    const here = known.filter(({ isHere }) => isHere);
    if (here.some((swarm) => swarm.id === id)) return;
    const choices = here.map((swarm) => `--swarm ${shellWord(selectorOf(swarm))}`).join(' or ');
    if (here.length > 0)
      throw new CliError(
        EXIT.usage,
        'SEVERAL_SWARMS',
        `the current context is ${name}, but this directory has a local swarm: choose with --context ${name} or ${choices}, or set CONCORDAT_CONTEXT.`,
      );
    const running = known.find((swarm) => swarm.state === 'running' && swarm.id !== id);
    if (running !== undefined)
      this.notify('context_used', `using the current context ${name}, not the local swarm ${running.name}`);
  }

  private proverFor(genesis: Genesis): AccessProver {
    const { context } = this;
    const scheme = genesis.table.signatureScheme;
    const key = context.accessKey ?? context.key ?? this.ownKey;
    const { privateKey } = readKeyFor(clientKeyFile({ genesis: context.genesis, key }, scheme, this.session), scheme);
    const id = swarmId(nativeHash, genesis);
    const signer = createClientSigner({ suite: signatureSuite(scheme), privateKey, hash: nativeHash, swarmId: id });
    return accessProver(signer, nativeHash, id);
  }

  private notify(event: string, message: string): void {
    this.session.output.event({ event, context: this.context.name, message }, `concordat: ${message}.`);
  }
}

/** Returns true if the command signs as an operator, and the user has named no key for that. */
function takesOperatorKey(command: Command): boolean {
  const has = (flag: string): boolean => command.options.some(({ long }) => long === flag);
  const { operatorKey, memberKey = [], asOperator } = command.opts<Readonly<Record<string, unknown>>>();
  const signsAsClient = has('--as-operator') && asOperator !== true;
  return has('--operator-key') && operatorKey === undefined && [memberKey].flat().length === 0 && !signsAsClient;
}
