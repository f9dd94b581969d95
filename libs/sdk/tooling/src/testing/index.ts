export { FakeServer, type FakeAnswer, type FakeRequest, type Routes } from './fake-server';
export { LoneMember } from './lone-member';
export { startTestBroker } from './nats';
export { temporaryFolder } from './temporary-folder';
export { partyId, ticketOf } from './tickets';
