import { type Service } from '@concordat/api';
import { createAccessPolicy } from '../access/access-policy';
import { permissionsOf } from '../api/permissions';
import { type CommonSettings, type ServiceConfig } from '../app/process.module';
import { openBroker } from '../broker-settings';
import { type SettingProblem, SettingsError } from '../settings';

type Settings = CommonSettings & Parameters<typeof createAccessPolicy>[0] & Parameters<typeof openBroker>[0];

/**
 * Returns the ServiceConfig of a guard, for which it reads the files of the access policy and the broker. Throws a
 * SettingsError that lists all problems with those files.
 */
export function guardConfig(
  service: Service,
  { genesis, nodeId }: { readonly genesis: { readonly swarm: string }; readonly nodeId: string },
  settings: Settings,
): ServiceConfig {
  const problems: SettingProblem[] = [];
  const accessPolicy = createAccessPolicy(settings, permissionsOf(service), problems);
  const broker = openBroker(settings, problems);
  if (problems.length > 0) throw new SettingsError(problems);
  return { name: service, swarm: genesis.swarm, nodeId, common: settings, accessPolicy, broker };
}
