import { Cleanup, CONFIG, LOGGER, type Logger } from '@concordat/service';
import { Module } from '@nestjs/common';
import { withFullDiskAdvice } from '../disk/disk-space';
import { type NodeConfig } from './configure';
import { type OpenedFolder, openFolder } from './open-folder';

/** Injection token of the OpenedFolder. */
export const DATA_FOLDER = Symbol('data folder');

async function open({ identity, settings }: NodeConfig, logger: Logger, cleanup: Cleanup): Promise<OpenedFolder> {
  const { DATA_DIR } = settings.local;
  const opened = await openFolder(identity, settings.local, logger).catch((error: unknown) => {
    if (error instanceof Error) error.message = withFullDiskAdvice(error.message, DATA_DIR);
    throw error;
  });
  cleanup.add(() => opened.folder.close());
  const limits = Object.entries<number>({ ...opened.retention }).filter(([, limit]) => limit < Infinity);
  if (limits.length === 0)
    logger.info({}, 'the member keeps all decisions: set RETAIN_MEBIBYTES to limit its disk use');
  else logger.info({ limits: Object.fromEntries(limits) }, 'the member deletes the oldest decisions at these limits');
  return opened;
}

/** Provides the DATA_FOLDER, which is locked against other processes. */
@Module({
  providers: [{ provide: DATA_FOLDER, inject: [CONFIG, LOGGER, Cleanup], useFactory: open }],
  exports: [DATA_FOLDER],
})
export class DataFolderModule {}
