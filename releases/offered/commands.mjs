const namedBy = ({ long, short }) => [long, short].filter(Boolean);

/** Returns whether an option takes a required value, an optional value, or none. */
const valueOf = ({ required, optional }) => (required ? 'required' : optional ? 'optional' : 'none');

/** Any spelling satisfies a mandatory option. The offer marks only the oldest, which a command lists last. */
const isMandatory = (option, options) =>
  option.mandatory && option === options.findLast((each) => each.attributeName() === option.attributeName());

const optionOf = (option, options) => ({
  value: valueOf(option),
  ...(isMandatory(option, options) ? { mandatory: true } : {}),
  ...(option.argChoices === undefined ? {} : { choices: option.argChoices }),
});

/** Returns the arguments and options of every command under each of its full names, including hidden ones. */
export function commandsOf(command, words = []) {
  const { options } = command;
  const described = {
    arguments: command.registeredArguments.map(({ required, variadic, argChoices }) => ({
      ...{ required, variadic },
      ...(argChoices === undefined ? {} : { choices: argChoices }),
    })),
    options: Object.fromEntries(
      options.flatMap((option) => namedBy(option).map((name) => [name, optionOf(option, options)])),
    ),
  };
  const below = command.commands.filter((each) => each.name() !== 'help');
  return Object.assign(
    { [words.join(' ')]: described },
    ...below.flatMap((each) => [each.name(), ...each.aliases()].map((name) => commandsOf(each, [...words, name]))),
  );
}
