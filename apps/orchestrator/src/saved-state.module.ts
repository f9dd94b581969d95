import { CONFIG, LOGGER, type Logger } from '@concordat/service';
import { Module } from '@nestjs/common';
import { type OrchestratorConfig } from './config';
import { SavedState } from './saved-state';

const open = ({ settings }: OrchestratorConfig, logger: Logger): SavedState =>
  new SavedState(settings.DATA_DIR, (reason) =>
    logger.error(
      { reason, level: settings.PROTECTION_LEVEL },
      'could not read a file of the saved state; without a saved level, the PROTECTION_LEVEL setting applies',
    ),
  );

/** Provides the SavedState, whose directory exists. */
@Module({
  providers: [{ provide: SavedState, inject: [CONFIG, LOGGER], useFactory: open }],
  exports: [SavedState],
})
export class SavedStateModule {}
