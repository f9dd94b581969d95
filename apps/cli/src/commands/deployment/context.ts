import { type NamedContext, type Selection } from '@concordat/client/internal';
import {
  CliError,
  commandLine,
  contextToJson,
  EXIT,
  renderFields,
  renderTable,
  usageError,
  type ExitCode,
} from '@concordat/tooling';
import { type Command } from 'commander';
import { pinOption } from '../../arguments/epoch-pin';
import { maxEpochAgeOption, subjectToken } from '../../arguments/options';
import { ContextStore } from '../../contexts/context-store';
import type { FollowOptions } from '../../contexts/follow-successor';
import { currentContext, selectionOf } from '../../contexts/selection';
import { acceptContext } from '../../discovery/context-option';
import { type Session } from '../../session';
import { contextFieldOptions, type ContextFields, contextFrom } from './context-fields';

interface AddOptions extends ContextFields {
  readonly from?: string;
  readonly replace?: boolean;
  readonly use?: boolean;
}

/** Registers `concordat context`, which manages the saved contexts. */
export function registerContext(program: Command, session: Session): void {
  const context = program
    .command('context')
    .description(
      "Save a swarm's addresses, genesis and credentials under a name, so that other commands need no options for them.",
    );
  const adding = context
    .command('add')
    .description('Save a context. It stores the paths of the files, not their content.')
    .argument('<name>', 'name of the context', subjectToken)
    .option('--from <context>', 'name or file of a context to copy; the other options replace its values');
  contextFieldOptions(adding)
    .option('--replace', 'replace an existing context of this name')
    .option('--use', 'also make it the current context')
    .action(session.action((name: string, options: AddOptions) => add(name, options, session)));
  context
    .command('use')
    .description('Set the current context, which commands use unless an option or a variable selects another swarm.')
    .argument('[name]', 'name of a saved context', subjectToken)
    .option('--none', 'clear the current context, so that commands find a local swarm again')
    .action(
      session.action((name: string | undefined, { none = false }: { readonly none?: boolean }) =>
        use(name, none, session),
      ),
    );
  const listing: Command = acceptContext(context.command('list'))
    .description('List the saved contexts, and mark the selected one.')
    .action(session.action(() => list(selectionOf(listing, session.env), session)));
  const showing: Command = acceptContext(context.command('show'))
    .description("Show a context's addresses and files. Prints no token, key or password.")
    .argument('[name]', 'name or file of a context (default: the selected context)')
    .action(session.action((name: string | undefined) => show(name, selectionOf(showing, session.env), session)));
  context
    .command('remove')
    .description('Delete a saved context. The keys and other files that it names are kept.')
    .argument('<name>', 'name of a saved context', subjectToken)
    .action(session.action((name: string) => remove(name, session)));
  registerFollow(context, session);
}

function registerFollow(context: Command, session: Session): void {
  const following: Command = acceptContext(context.command('follow'))
    .description(
      "Verify a succession against the selected context's genesis, and point that context at the successor. The client keeps its key.",
    )
    .argument('<file>', 'the succession that the operators have published')
    .argument('[party...]', "public files of all the successor's parties, for their addresses and authorities")
    .option('--from <context>', 'take the addresses, authorities and token from this context of the successor')
    .option('--epochs <file>', "your own copy of the old swarm's epoch chain; this or a pinned epoch is required")
    .addOption(pinOption("the context's"))
    .addOption(maxEpochAgeOption())
    .action(
      session.action(async (succession: string, parties: string[], options: FollowOptions) => {
        const selector = selectionOf(following, session.env)?.name;
        if (selector === undefined) throw usageError('select the context with --context or CONCORDAT_CONTEXT.');
        const { followSuccessor } = await import('../../contexts/follow-successor');
        const proof = await followSuccessor(selector, { ...options, succession, parties }, session);
        session.output.result(
          publicFields(new ContextStore(session.env).read(selector)),
          () =>
            `Context ${selector} now uses swarm ${proof.successor.swarm} (${proof.successor_id}). Restart the programs that use it.`,
        );
        return EXIT.done;
      }),
    );
}

/** Returns a context's fields for output, without the credentials that a NATS URL can contain. */
const publicFields = ({ name, file, nats, ...context }: NamedContext): Record<string, unknown> => ({
  name,
  file,
  ...contextToJson({ ...context, nats: nats?.replace(/\/\/[^,]*@/g, '//***@') }),
});

async function add(
  name: string,
  { from, replace, use: isUsed = false, ...fields }: AddOptions,
  session: Session,
): Promise<ExitCode> {
  const store = new ContextStore(session.env);
  const saved = await store.change(() => {
    if (store.has(name) && replace !== true)
      throw usageError(`the context ${name} exists: add --replace, and also --from ${name} to keep its other values.`);
    store.save(name, contextFrom(fields, from === undefined ? undefined : store.read(from)));
    if (isUsed) makeCurrent(name, session);
    return store.read(name);
  });
  const isCurrent = currentContext(session.env) === name;
  const next = isCurrent
    ? 'It is the current context.'
    : `Select it with --context ${name}, CONCORDAT_CONTEXT=${name} or \`${commandLine('context', 'use', name)}\`.`;
  session.output.result(
    { ...publicFields(saved), current: isCurrent },
    () => `Context ${name} is saved in ${saved.file}. ${next}`,
  );
  return EXIT.done;
}

function makeCurrent(name: string | undefined, session: Session): void {
  new ContextStore(session.env).use(name);
  const variable = session.setting('CONCORDAT_CONTEXT');
  if (variable === undefined || variable === name) return;
  session.output.event(
    { event: 'context_overridden', context: variable },
    `concordat: commands in this shell still use ${variable}, until you unset CONCORDAT_CONTEXT.`,
  );
}

async function use(name: string | undefined, none: boolean, session: Session): Promise<ExitCode> {
  if ((name === undefined) !== none) throw usageError('pass either the name of a context or --none.');
  const store = new ContextStore(session.env);
  await store.change(() => makeCurrent(name && store.read(name).name, session));
  session.output.result({ current: name ?? null }, () =>
    name === undefined ? 'There is no current context.' : `The current context is ${name}.`,
  );
  return EXIT.done;
}

function list(selection: Selection | undefined, { env, output }: Session): ExitCode {
  const store = new ContextStore(env);
  const contexts = store.names().map((name) => {
    try {
      return publicFields(store.read(name));
    } catch (thrown) {
      // One damaged file must not hide the other contexts.
      if (thrown instanceof CliError) return { name, error: thrown.message };
      throw thrown;
    }
  });
  const rows = contexts.map(({ name, servers, members, nats, error }: Record<string, unknown>) => [
    name,
    name === selection?.name ? 'yes' : '',
    error ?? [servers, (members as NamedContext['members'])?.[0]?.url ?? nats].flat()[0],
  ]);
  output.result({ selected: selection?.name ?? null, contexts }, () =>
    rows.length === 0
      ? `There are no saved contexts: create one with \`${commandLine('context', 'add')}\`.`
      : renderTable(['context', 'selected', 'first address'], rows),
  );
  return EXIT.done;
}

function show(name: string | undefined, selection: Selection | undefined, { env, output }: Session): ExitCode {
  const selector = name ?? selection?.name;
  if (selector === undefined)
    throw new CliError(
      EXIT.usage,
      'NO_CONTEXT',
      `no context is selected: pass a name from \`${commandLine('context', 'list')}\`.`,
    );
  const context = new ContextStore(env).read(selector);
  const fields = {
    ...publicFields(context),
    ...(selector === selection?.name && { selected_by: selection.source }),
  };
  const members = (context.members ?? []).map(
    ({ nodeId, url, ca }) => [`member ${nodeId}`, [url, ca ?? []].flat()] as const,
  );
  output.result(fields, () =>
    renderFields(
      Object.entries(fields).flatMap<readonly [string, unknown]>(([field, value]) =>
        field === 'members' ? members : [[field.replaceAll('_', ' '), value]],
      ),
    ),
  );
  return EXIT.done;
}

async function remove(name: string, { env, output }: Session): Promise<ExitCode> {
  const store = new ContextStore(env);
  const wasCurrent = await store.change(() => {
    const isCurrent = currentContext(env) === name;
    store.remove(name);
    if (isCurrent) store.use(undefined);
    return isCurrent;
  });
  const effect = wasCurrent ? ' There is no current context now, so commands look for a local swarm.' : '';
  output.result({ removed: name, was_current: wasCurrent }, () => `Context ${name} is removed.${effect}`);
  return EXIT.done;
}
