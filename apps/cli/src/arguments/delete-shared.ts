import { Option } from 'commander';

/** Creates the `--delete-shared` option of `party free` and `client free`. */
export const deleteSharedOption = (): Option =>
  new Option('--delete-shared', 'also delete every key outside ~ID/ that the client wrote last');
