import { Cleanup, CONFIG, LOGGER, type Logger } from '@concordat/service';
import { type AuditLogFiles, type LogDamage } from '@concordat/storage';
import { Module } from '@nestjs/common';
import { type LoggerConfig } from './config';
import { type KeylessLog, openLog } from './log/open-log';

/** The open audit log, or the reason why it is not open. */
export type AuditLog = AuditLogFiles | LogDamage | KeylessLog;

/** Injection token of the AuditLog. */
export const AUDIT_LOG = Symbol('audit log');

/** Provides the AUDIT_LOG. */
@Module({
  providers: [
    {
      provide: AUDIT_LOG,
      inject: [CONFIG, LOGGER, Cleanup],
      useFactory: ({ identity, settings }: LoggerConfig, logger: Logger, cleanup: Cleanup): Promise<AuditLog> =>
        openLog({ identity, settings, logger, cleanup }),
    },
  ],
  exports: [AUDIT_LOG],
})
export class AuditLogModule {}
