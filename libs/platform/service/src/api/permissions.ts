import { operationsOf, type Service } from '@concordat/api';
import { byMethod, type Permission, type PermissionOf } from '../access/caller-check';
import { APPROVER_FILE_ROUTES } from '../page/approver-page';
import { PAGE_FILE_ROUTES } from '../page/page.controller';
import { routed } from './controller';

/** Returns the permission for each route of a service. */
export function permissionsOf(service: Service): PermissionOf {
  const operations = [...operationsOf(service), ...operationsOf('page')];
  const byRoute = new Map<string, Permission>(operations.map((each) => [routed(each.http ?? ''), each]));
  for (const route of PAGE_FILE_ROUTES) byRoute.set(`GET ${route}`, { role: 'anybody' });
  for (const each of operationsOf('approver-page')) byRoute.set(routed(each.http ?? ''), { ...each, anyOrigin: true });
  for (const route of APPROVER_FILE_ROUTES) byRoute.set(`GET ${route}`, { role: 'anybody', anyOrigin: true });
  return (method, route) => byRoute.get(`${method === 'HEAD' ? 'GET' : method} ${route}`) ?? byMethod(method, route);
}
