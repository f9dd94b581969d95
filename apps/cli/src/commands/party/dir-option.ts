import { Option } from 'commander';

/** The options of every command that works in a party's directory. */
export interface DirOptions {
  readonly dir: string;
}

export const dirOption = (): Option =>
  new Option('--dir <dir>', "the party's directory").default('.', 'the current directory');
