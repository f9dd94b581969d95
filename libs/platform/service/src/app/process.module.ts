import { type NatsBusOptions } from '@concordat/nats';
import { type CertificateFiles } from '@concordat/telemetry';
import { type DynamicModule, Module } from '@nestjs/common';
import { type AccessPolicy } from '../access/access-policy';
import { Cleanup } from './cleanup';

/** The settings that the shared modules read. */
export interface CommonSettings extends CertificateFiles {
  readonly HTTP_HOST: string;
  readonly HTTP_PORT: number;
  readonly SHUTDOWN_DELAY_MS: number;
  readonly LOG_LEVEL: string;
  readonly LOG_PRETTY: boolean;
}

/** The part of the validated configuration that all apps have in common. Each app extends it. */
export interface ServiceConfig {
  /** The app's name in log lines. */
  readonly name: string;
  readonly swarm: string;
  readonly nodeId: string;
  readonly common: CommonSettings;
  readonly accessPolicy: AccessPolicy;
  readonly broker: Omit<NatsBusOptions, 'name'>;
}

/** Injection token of the app's configuration, which extends ServiceConfig. */
export const CONFIG = Symbol('config');

/** Called if the service cannot continue. The process then exits at once with an error, and runs no shutdown hook. */
export type OnFatal = (message: string) => void;

/** Injection token of the OnFatal function. */
export const ON_FATAL = Symbol('on fatal');

/** Provides what exists before the Nest application does: CONFIG, ON_FATAL and the Cleanup. */
@Module({})
export class ProcessModule {
  static forRoot(config: ServiceConfig, onFatal: OnFatal, cleanup: Cleanup): DynamicModule {
    return {
      module: ProcessModule,
      global: true,
      providers: [
        { provide: CONFIG, useValue: config },
        { provide: ON_FATAL, useValue: onFatal },
        { provide: Cleanup, useValue: cleanup },
      ],
      exports: [CONFIG, ON_FATAL, Cleanup],
    };
  }
}
