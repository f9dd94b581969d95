import {
  type ConfigurableModuleAsyncOptions,
  ConfigurableModuleBuilder,
  type DynamicModule,
  Module,
  type OnApplicationShutdown,
} from '@nestjs/common';
import { connect, type ConnectOptions, SwarmClient } from '../index';
import { checkOptions } from '../options/check-options';
import { ConcordatHealthIndicator } from './health-indicator';

/** A provider that `forRootAsync` accepts as `useClass` or `useExisting`. */
export interface ConcordatOptionsFactory {
  /** Returns the options of `connect`. */
  createConcordatOptions(): ConnectOptions | Promise<ConnectOptions>;
}

/** The options of `forRootAsync`: `useFactory` with `inject`, `useClass` or `useExisting`, and `imports`. */
export type ConcordatModuleAsyncOptions = ConfigurableModuleAsyncOptions<ConnectOptions, 'createConcordatOptions'>;

/** Closes only the client that it has connected, so a test can override SwarmClient with any mock. */
class Connection implements OnApplicationShutdown {
  private client: SwarmClient | undefined;

  async open(options: ConnectOptions): Promise<SwarmClient> {
    this.client = await connect(options);
    return this.client;
  }

  async onApplicationShutdown(): Promise<void> {
    await this.client?.close();
  }
}

const { ConfigurableModuleClass, MODULE_OPTIONS_TOKEN } = new ConfigurableModuleBuilder<ConnectOptions>({
  moduleName: 'Concordat',
})
  .setFactoryMethodName('createConcordatOptions')
  .build();

/** Adds the client to a module that provides only the options. */
const withClient = ({ imports = [], providers = [] }: DynamicModule): DynamicModule => ({
  module: ConcordatModule,
  // Nest runs the shutdown hooks of global modules last, so the application's own hooks can still use the client.
  global: true,
  imports,
  providers: [
    ...providers,
    Connection,
    {
      provide: SwarmClient,
      inject: [Connection, MODULE_OPTIONS_TOKEN],
      useFactory: (connection: Connection, options: ConnectOptions) => connection.open(options),
    },
    {
      provide: ConcordatHealthIndicator,
      inject: [SwarmClient],
      useFactory: (swarm: SwarmClient) => new ConcordatHealthIndicator(swarm),
    },
  ],
  exports: [SwarmClient, ConcordatHealthIndicator],
});

/**
 * Provides one `SwarmClient` and a {@link ConcordatHealthIndicator} to all modules of a NestJS application, and closes
 * the client at the end of the shutdown (docs/nestjs.md). Import it once, before your own global modules.
 *
 * @example
 * ```ts
 * Module({ imports: [ConcordatModule.forRoot({ context: 'planner/context.json' })] });
 * ```
 */
@Module({})
export class ConcordatModule {
  /** Connects with the options of `connect`. Without any, it uses CONCORDAT_CONTEXT, or else the local swarm. */
  static forRoot(options: ConnectOptions = {}): DynamicModule {
    return withClient(ConfigurableModuleClass.register(options));
  }

  /** Connects with options that come from other providers, such as a `ConfigService`. */
  static forRootAsync(options: ConcordatModuleAsyncOptions): DynamicModule {
    checkOptions('ConcordatModule.forRootAsync', options);
    return withClient(ConfigurableModuleClass.registerAsync(options));
  }
}
