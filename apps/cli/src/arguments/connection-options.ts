import { type Command } from 'commander';
import { genesisOption } from '../discovery/parts';
import { serverOption } from '../session';
import { brokerOptions } from './broker-options';
import { pinOption } from './epoch-pin';
import { timeoutOption } from './time-option';

/** The default of `--timeout`. */
export const TIMEOUT_MS = 10_000;

/** Adds the options with which a command reaches a swarm and verifies its responses. */
export const connectionOptions = (command: Command): Command =>
  brokerOptions(
    command
      .addOption(serverOption())
      .addOption(genesisOption())
      .addOption(pinOption())
      .addOption(timeoutOption('maximum time to wait for each response', 100, 600_000, TIMEOUT_MS)),
  );
