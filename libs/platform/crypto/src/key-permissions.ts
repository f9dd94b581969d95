import { accessSync, constants, type Stats } from 'node:fs';

const ROOT = 0;
const GROUP_AND_OTHERS = 0o077;
const GROUP_READS = 0o040;

/** How to mount a secret so that a process can read it, and other users cannot. */
const MOUNT_ADVICE =
  "For a Kubernetes Secret, set the volume's `defaultMode: 0440` and the pod's `fsGroup`. For a Docker secret, set `mode: 0400` and `uid`, or change the file on the host";

/** Continues a sentence about a file whose read failed with this system error. */
export const unreadableText = (code: string): string =>
  code === 'EACCES' ? `cannot be read (${code}). ${MOUNT_ADVICE}` : `cannot be read (${code})`;

function isMountedReadOnly(path: string): boolean {
  try {
    accessSync(path, constants.W_OK);
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EROFS';
  }
}

/** Returns the problem and its remedy if the permissions of a key file are too wide (specification, section 0.7). */
export function exposureOf(path: string, { mode, uid }: Stats): string | undefined {
  const shared = mode & GROUP_AND_OTHERS;
  if (shared === 0 || process.platform === 'win32') return undefined;
  const problem = `other users can access it (mode ${(mode & 0o777).toString(8).padStart(4, '0')})`;
  const user = process.geteuid?.();
  const canChangeMode = (user === uid || user === ROOT) && !isMountedReadOnly(path);
  if (canChangeMode) return `${problem}: run chmod 600 ${path}`;
  // The files of a Kubernetes Secret belong to root, so a pod can read them only through their group.
  if (uid === ROOT && shared === GROUP_READS) return undefined;
  return `${problem}. ${MOUNT_ADVICE}. Otherwise, restrict the file as its owner, or use a copy with mode 0600`;
}
