import { nativeHash } from '@concordat/crypto';
import { Cleanup, CONFIG } from '@concordat/service';
import { AuditLogFiles, LogDamage, readLogKey } from '@concordat/storage';
import { Module } from '@nestjs/common';
import { type LoggerConfig } from './config';

/** The open audit log, or the damage that prevents opening it. */
export type AuditLog = AuditLogFiles | LogDamage;

/** Injection token of the AuditLog. */
export const AUDIT_LOG = Symbol('audit log');

async function openLog({ settings }: LoggerConfig, cleanup: Cleanup): Promise<AuditLog> {
  try {
    const key = readLogKey(settings.LOG_KEY_FILE);
    // Pruning deletes whole files, so a file takes at most a quarter of the limit.
    const segmentBytesMax = Math.min(4, settings.LOG_MEBIBYTES_MAX / 4) * 2 ** 20;
    const files = await AuditLogFiles.open({ folder: settings.DATA_DIR, hash: nativeHash, key, segmentBytesMax });
    cleanup.add(() => files.close());
    return files;
  } catch (error) {
    if (error instanceof LogDamage) return error;
    throw error;
  }
}

/** Provides the AUDIT_LOG. */
@Module({
  providers: [{ provide: AUDIT_LOG, inject: [CONFIG, Cleanup], useFactory: openLog }],
  exports: [AUDIT_LOG],
})
export class AuditLogModule {}
