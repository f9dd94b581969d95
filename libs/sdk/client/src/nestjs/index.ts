// The public API of `@concordat/client/nestjs`. Like the other adapters, it imports values of the client only from
// '../index', so that the injection token is the same SwarmClient class that the application imports.
export { ConcordatModule, type ConcordatModuleAsyncOptions, type ConcordatOptionsFactory } from './concordat.module';
export { ConcordatHealthIndicator, type ConcordatHealthOptions, type ConcordatHealthResult } from './health-indicator';
