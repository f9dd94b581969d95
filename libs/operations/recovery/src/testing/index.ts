export { RecordedSwarm, writeSnapshot } from './recorded-swarm';
