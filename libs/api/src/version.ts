import { version } from '../../../package.json';

/** The version of this release: the command, every service and OpenAPI report the same. */
export const VERSION: string = version;
