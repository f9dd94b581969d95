import { isDeepStrictEqual } from 'node:util';
import {
  type ConfigurableModuleAsyncOptions,
  ConfigurableModuleBuilder,
  type DynamicModule,
  Global,
  Module,
  type OnApplicationShutdown,
} from '@nestjs/common';
import { connect, type ConnectOptions, SwarmClient } from '../index';
import { checkOptions, copyOptions } from '../options/check-options';
import { ConcordatHealthIndicator } from './health-indicator';

/** A provider that `forRootAsync` accepts as `useClass` or `useExisting`. */
export interface ConcordatOptionsFactory {
  /** Returns the options of `connect`. */
  createConcordatOptions(): ConnectOptions | Promise<ConnectOptions>;
}

/** The options of `forRootAsync`: `useFactory` with `inject`, `useClass` or `useExisting`, and `imports`. */
export type ConcordatModuleAsyncOptions = ConfigurableModuleAsyncOptions<ConnectOptions, 'createConcordatOptions'>;

/** The application's one connection. It closes only its own client, so a test can override SwarmClient with any mock. */
class Connection implements OnApplicationShutdown {
  private opened: { readonly options: ConnectOptions; readonly client: Promise<SwarmClient> } | undefined;

  open(given: ConnectOptions): Promise<SwarmClient> {
    checkOptions('connect', given);
    const options = copyOptions('connect', given);
    this.opened ??= { options, client: connect(options) };
    const first = this.opened.options;
    const names = Object.keys({ ...first, ...options }) as (keyof ConnectOptions)[];
    const different = names.filter((name) => !isDeepStrictEqual(first[name], options[name]));
    if (different.length === 0) return this.opened.client;
    // Nest would inject one of the two clients everywhere, so some calls would use the wrong swarm or key.
    throw new TypeError(
      `ConcordatModule is imported twice with different options (${different.join(', ')}): import it once, ` +
        'and create any other client with `connect` in a provider of your own',
    );
  }

  async onApplicationShutdown(): Promise<void> {
    const client = await this.opened?.client.catch(() => undefined);
    await client?.close();
  }
}

/** Nest creates this module once per application, and runs the shutdown hooks of global modules last. */
@Global()
@Module({ providers: [Connection], exports: [Connection] })
class ConnectionModule {}

const { ConfigurableModuleClass, MODULE_OPTIONS_TOKEN } = new ConfigurableModuleBuilder<ConnectOptions>({
  moduleName: 'Concordat',
})
  .setFactoryMethodName('createConcordatOptions')
  .build();

/** Adds the client to a module that provides only the options. */
const withClient = ({ imports = [], providers = [] }: DynamicModule): DynamicModule => ({
  module: ConcordatModule,
  global: true,
  imports: [ConnectionModule, ...imports],
  providers: [
    ...providers,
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
  static forRoot(options: ConnectOptions = {}, ...surplus: []): DynamicModule {
    checkOptions('connect', options, surplus);
    return withClient(ConfigurableModuleClass.register(options));
  }

  /** Connects with options that come from other providers, such as a `ConfigService`. */
  static forRootAsync(options: ConcordatModuleAsyncOptions, ...surplus: []): DynamicModule {
    checkOptions('ConcordatModule.forRootAsync', options, surplus);
    return withClient(ConfigurableModuleClass.registerAsync(options));
  }
}
