import { describeCallHistory, describeOldFormats } from '../testing/call-history-cases';

describe('in protocol 4', () => describeCallHistory(4));
describe('a call through the MCP proxy in a swarm that has served version 0.3.0', describeOldFormats);
