import 'reflect-metadata';
import { type DynamicModule, type INestApplicationContext, Module, type Provider } from '@nestjs/common';
import { NestApplicationContextOptions } from '@nestjs/common/interfaces/nest-application-context-options.interface';
import { NestFactory } from '@nestjs/core';
import { connect } from '../swarm/connect';
import { SwarmClient } from '../swarm/swarm-client';
import { linkWithApp } from '../testing/app-scene';
import { OPERATOR, type StateLink } from '../testing/state-link';
import { ConcordatHealthIndicator, ConcordatModule } from './index';

jest.mock('../swarm/connect');

const QUIET = { logger: false, abortOnError: false } as const;
const OPTIONS = { context: 'planner' };
let link: StateLink;
let client: SwarmClient;

beforeEach(() => {
  link = linkWithApp('export const calls = { add: () => 1 };');
  client = link.client(OPERATOR.privateKey);
  jest.mocked(connect).mockReset().mockResolvedValue(client);
});

function moduleOf(providers: Provider[], more: Partial<DynamicModule> = {}): DynamicModule {
  @Module({})
  class Feature {}
  return { module: Feature, providers, ...more };
}

const start = (...imports: DynamicModule[]): Promise<INestApplicationContext> =>
  NestFactory.createApplicationContext(
    moduleOf([], { imports }),
    Object.assign(new NestApplicationContextOptions(), QUIET),
  );

class Options {
  createConcordatOptions = () => Promise.resolve(OPTIONS);
}
const withOptions = moduleOf([Options], { exports: [Options] });

describe('ConcordatModule', () => {
  it.each([
    ['forRoot', ConcordatModule.forRoot(OPTIONS)],
    [
      'useFactory',
      ConcordatModule.forRootAsync({
        imports: [withOptions],
        inject: [Options],
        useFactory: (options: Options) => options.createConcordatOptions(),
      }),
    ],
    ['useClass', ConcordatModule.forRootAsync({ useClass: Options })],
    ['useExisting', ConcordatModule.forRootAsync({ imports: [withOptions], useExisting: Options })],
  ])('connects once with the options of %s, and injects the client into any module', async (_, concordat) => {
    const app = await start(
      moduleOf([{ provide: 'same', inject: [SwarmClient], useFactory: (s) => s === client }]),
      concordat,
    );
    expect(app.get('same')).toBe(true);
    expect(jest.mocked(connect).mock.calls).toEqual([[OPTIONS]]);
    await app.close();
  });

  it('fails the start if a second import has other options, and names them without their values', async () => {
    const second = ConcordatModule.forRootAsync({ useFactory: () => ({ ...OPTIONS, token: 'hunter2' }) });
    await expect(start(ConcordatModule.forRoot(OPTIONS), moduleOf([], { imports: [second] }))).rejects.toThrow(
      /^ConcordatModule is imported twice with different options \(token\): import it once/,
    );
  });

  it('shares one client between two imports with equal options', async () => {
    const app = await start(ConcordatModule.forRoot(OPTIONS), ConcordatModule.forRootAsync({ useClass: Options }));
    expect(connect).toHaveBeenCalledTimes(1);
    await app.close();
  });

  it("fails the application's start with the error of connect", async () => {
    jest.mocked(connect).mockRejectedValue(new Error('no context'));
    await expect(start(ConcordatModule.forRoot())).rejects.toThrow('no context');
  });

  it('closes the client after the shutdown hooks of ordinary modules and of later global modules', async () => {
    const written: string[] = [];
    const hooksOf = (name: string): Provider => ({
      provide: name,
      inject: [SwarmClient],
      useFactory: ({ state }: SwarmClient) => ({
        onApplicationShutdown: () => state.put(name, 'stopped').then(() => written.push(name)),
      }),
    });
    const nested = moduleOf([], { imports: [moduleOf([hooksOf('nested')])] });
    const app = await start(nested, ConcordatModule.forRoot(), moduleOf([hooksOf('global')], { global: true }));
    await app.close();
    expect(written).toEqual(['nested', 'global']);
    await expect(client.state.put('late', '')).rejects.toThrow('closed');
  });

  it("sends no lifecycle hook to an application whose calls and queries are providers' values", async () => {
    const providers = (['calls', 'queries'] as const).map((kind) => ({
      provide: kind,
      inject: [SwarmClient],
      useFactory: (swarm: SwarmClient) => swarm.app('test')[kind],
    }));
    const app = await start(ConcordatModule.forRoot(), moduleOf(providers));
    expect(await app.get<{ add(): Promise<number> }>('calls').add()).toBe(1);
    await app.close();
    expect(link.executed).toHaveLength(1);
  });
});

describe('ConcordatHealthIndicator', () => {
  afterEach(() => client.close());

  it('is up if the members answer a read', async () => {
    expect(await new ConcordatHealthIndicator(client).isHealthy()).toEqual({ concordat: { status: 'up' } });
  });

  it('is down, with the reason, if no member answers in time', async () => {
    link.all(({ silence }) => silence());
    const { swarm } = await new ConcordatHealthIndicator(client).isHealthy('swarm', { timeoutMs: 1_000 });
    expect(swarm).toEqual({ status: 'down', message: expect.any(String) as string });
  });
});
