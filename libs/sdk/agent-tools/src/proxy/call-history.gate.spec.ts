import { PROTOCOL_VERSION } from '@concordat/protocol';
import { describeCallHistory } from '../testing/call-history-cases';

describe('in the current protocol', () => describeCallHistory(PROTOCOL_VERSION));
