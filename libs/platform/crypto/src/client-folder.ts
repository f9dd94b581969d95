import { keepOutOfGit } from '@concordat/files';

/** The private files that `concordat client grant` writes next to a context. */
export const CLIENT_SECRETS = ['key.json', 'token', 'nats.nk'];

const OTHER_NAMES = /^((context|genesis)\.json|ca\.pem|member-.+\.pem|members|[0-9a-f]{16}\..+|\.lock)$/;

/** Keeps the private files of a client context's directory out of git. */
export function ignoreClientFolder(folder: string, secrets: readonly string[] = CLIENT_SECRETS): void {
  keepOutOfGit(folder, secrets, OTHER_NAMES);
}
