import { acceptNewSwarm, acceptUpgrade } from './acceptance';
import { browseAuditLog } from './audit-page';
import { Up } from './deployments/up';

const up = new Up();
const FOLDER = '.concordat/local';

acceptNewSwarm(up, () =>
  browseAuditLog(up, async () => ({
    genesisFile: `${FOLDER}/genesis.json`,
    keyFile: `${FOLDER}/node-3/key.json`,
    broker: await up.brokerAccess(),
  })),
);
acceptUpgrade(new Up());
