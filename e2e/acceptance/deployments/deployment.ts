import { Terminal } from '../terminal';

/**
 * What differs between the ways to run a swarm. Each method runs the commands of that deployment's guide. The agent is
 * the restricted client `payer`, the approver is `alice`, and the backup is `swarm.snapshot`.
 */
export abstract class Deployment {
  readonly terminal = new Terminal();
  /** The member that admits the agent and the approver. */
  readonly member: string = 'node-0';
  /** The directory in which the operator's commands read and write files. */
  readonly files: string = '.';
  /** The start of a command line that runs a program in the agent's container. */
  readonly inAgent: string = 'docker exec -i payer';
  /** The options of `audit log verify` that name the witnesses, unless a context does. */
  readonly witnesses: string = '';
  /** The swarm's name in NATS subjects. */
  abstract readonly swarm: string;
  /** The HTTP status of a call without credentials. */
  abstract readonly anonymousStatus: number;

  /** Starts a new swarm with the release in a checkout. */
  abstract install(root: string): Promise<void>;

  /** Upgrades to this checkout and its protocol. */
  abstract upgrade(): Promise<void>;

  /** Returns a context with which a program on this machine reaches the swarm throughout an upgrade. */
  abstract loadContext(): Promise<string>;

  /** Returns the broker's URL, followed by the files of a client's nkey and authority if the broker requires them. */
  abstract brokerAccess(): Promise<string>;

  /** Admits the agent, and starts its container. */
  abstract admitAgent(): Promise<void>;

  /** Replaces the agent's key, and restarts its container with the new directory under the old name. */
  abstract replaceAgentKey(): Promise<void>;

  /** Publishes the approvers' page, and returns the output of `client invite`. */
  abstract inviteApprover(): Promise<string>;

  /** Gives `member` a new signing key. */
  abstract replaceMemberKey(): Promise<void>;

  /** Replaces the swarm by a successor that starts from the backup, and moves the agent to it. */
  abstract restore(): Promise<void>;

  abstract remove(): Promise<void>;

  /** Runs a `concordat` command as the operator. */
  operator(line: string): Promise<string> {
    return this.terminal.run(`concordat ${line}`);
  }

  /** Runs a `concordat` command as many operators as a change needs. */
  async change(line: string): Promise<void> {
    await this.operator(line);
  }

  /** Makes a change for which each operator passes the same file. */
  changeFromFile(line: string, name: string): Promise<void> {
    return this.change(`${line} ${name}`);
  }

  /** Restores the operator's connections after a member has restarted. */
  reconnect(): Promise<void> {
    return Promise.resolve();
  }
}
