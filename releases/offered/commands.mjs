const namedBy = ({ long, short }) => [long, short].filter(Boolean);

/** Returns whether an option takes a required value, an optional value, or none. */
const valueOf = ({ required, optional }) => (required ? 'required' : optional ? 'optional' : 'none');

const optionOf = (option) => ({
  value: valueOf(option),
  ...(option.mandatory ? { mandatory: true } : {}),
  ...(option.argChoices === undefined ? {} : { choices: option.argChoices }),
});

/** Returns the arguments and options of every command that the help lists, under the command's full name. */
export function commandsOf(command, words = []) {
  const options = command.options.filter(({ hidden }) => !hidden);
  const described = {
    arguments: command.registeredArguments.map(({ required, variadic, argChoices }) => ({
      ...{ required, variadic },
      ...(argChoices === undefined ? {} : { choices: argChoices }),
    })),
    options: Object.fromEntries(options.flatMap((option) => namedBy(option).map((name) => [name, optionOf(option)]))),
  };
  const below = command
    .createHelp()
    .visibleCommands(command)
    .filter((each) => each.name() !== 'help');
  return Object.assign(
    { [words.join(' ')]: described },
    ...below.flatMap((each) => [each.name(), ...each.aliases()].map((name) => commandsOf(each, [...words, name]))),
  );
}
