import { Inject, Injectable } from '@nestjs/common';
import { systemClock } from '../clocks/system-clock';
import { MEMBER_OPTIONS, type MemberOptions } from '../member/member-options';
import { HostTelemetry } from '../telemetry/host-telemetry';
import { BackReferences } from './back-references';
import { Recovery } from './recovery';

/** The measurements of the host's events, which continue from the last stored decision. */
@Injectable()
export class TelemetryPart extends HostTelemetry {
  constructor(
    @Inject(MEMBER_OPTIONS) { metrics, logger, traces }: MemberOptions,
    { start, last }: Recovery,
    back: BackReferences,
  ) {
    super({
      metrics,
      logger,
      traces,
      monotonicMs: () => systemClock.monotonicMs(),
      first: start.committee,
      committee: () => back.committee,
    });
    if (last !== undefined) this.failedViews.onDecided(last.sequence, last.view);
  }
}
