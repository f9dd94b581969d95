import type { RejectionCode } from '@concordat/protocol';
import type { Detector, Sign } from '../detector';
import type { Observation } from '../observation';
import type { SwarmModel } from '../swarm-model';
import type { DetectionSettings } from '../settings';
import { WindowCount } from '../statistics';

/**
 * The rejection codes that a message from an honest node of this version never gets, regardless of which epochs that
 * node knows.
 */
const NONSENSE: readonly RejectionCode[] = [
  'oversized',
  'malformed',
  'unsupported_version',
  'unknown_kind',
  'bad_signature',
  'bad_share',
  'bad_digest',
  'bad_certificate',
  'inauthentic_request',
];
const ANYBODY = '';

/**
 * Detects invalid messages on the members' subjects. A member is accused only if its signature covers the invalid
 * content, because otherwise anyone could have sent the message.
 */
export class Malformed implements Detector {
  private readonly counts = new Map<string, WindowCount>();

  constructor(
    private readonly swarmModel: SwarmModel,
    private readonly settings: DetectionSettings,
  ) {}

  refuse({ code, signedBy = ANYBODY, atMs }: Extract<Observation, { kind: 'refused' }>): void {
    if (!NONSENSE.includes(code)) return;
    const counts = this.counts.getOrInsertComputed(signedBy, () => new WindowCount(this.settings.rateWindowMs));
    counts.add(atMs);
  }

  look(atMs: number): Sign[] {
    const { swarmModel, settings, counts } = this;
    for (const name of counts.keys()) if (name !== ANYBODY && !swarmModel.names.includes(name)) counts.delete(name);
    return [...counts].map(([name, count]): Sign => {
      const total = count.total(atMs);
      const members = name === ANYBODY ? [] : [name];
      const whose =
        name === ANYBODY ? 'without a valid signature' : 'with invalid content and a valid signature of this member';
      const reason = `${total} messages ${whose} in ${settings.rateWindowMs / 1_000} s`;
      const about = name === ANYBODY ? 'anybody' : name;
      return { kind: 'malformed-traffic', about, ratio: total / settings.malformed, members, seems: members, reason };
    });
  }
}
