import { describeOldFormats } from '../testing/call-history-cases';

describe('a call through the MCP proxy in a swarm that has served version 0.3.0', describeOldFormats);
