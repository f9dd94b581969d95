import { constants, fstatSync, lstatSync, readdirSync, readlinkSync } from 'node:fs';

// Node.js marks the descriptors that it inherits as close-on-exec, like its own. So a command gets them only if they are passed explicitly,
// and they have to be told apart from those of Node.js by what they refer to.

const FIRST_EXTRA = 3;
const EVENT_LOOP = /^anon_inode:\[(eventpoll|eventfd|io_uring)\]$/;

/** What a descriptor of a process refers to, on Linux. Undefined if it is closed, or the process is another user's. */
export function descriptorTarget(pid: number | 'self', descriptor: number): string | undefined {
  try {
    return readlinkSync(`/proc/${pid}/fd/${descriptor}`);
  } catch {
    return undefined;
  }
}

function descriptorsIn(directory: string): number[] {
  try {
    return readdirSync(directory).map(Number);
  } catch {
    return [];
  }
}

function targetsOf(pid: number | 'self'): Map<number, string> {
  const targets = new Map<number, string>();
  for (const descriptor of descriptorsIn(`/proc/${pid}/fd`)) {
    const target = descriptorTarget(pid, descriptor);
    if (target !== undefined) targets.set(descriptor, target);
  }
  return targets;
}

/** Node.js holds both ends of its own pipes. So does a client of make's jobserver, but that pipe is also open in the parent. */
function fromProc(): number[] {
  const own = [...targetsOf('self')];
  const ofParent = new Set(targetsOf(process.ppid).values());
  const isWriteEnd = (descriptor: number): boolean =>
    (lstatSync(`/proc/self/fd/${descriptor}`).mode & constants.S_IWUSR) !== 0;
  const hasBothEnds = (pipe: string): boolean =>
    new Set(own.filter(([, target]) => target === pipe).map(([descriptor]) => isWriteEnd(descriptor))).size === 2;
  const isInternal = (target: string): boolean =>
    EVENT_LOOP.test(target) || (target.startsWith('pipe:') && !ofParent.has(target) && hasBothEnds(target));
  return own.filter(([, target]) => !isInternal(target)).map(([descriptor]) => descriptor);
}

/** Other systems do not show whose a pipe is. A pipe counts as inherited if an argument names it, as process substitution does. */
function fromDev(args: readonly string[]): number[] {
  const named = args.flatMap((argument) => /\/dev\/fd\/(\d+)$/.exec(argument)?.[1] ?? []).map(Number);
  return descriptorsIn('/dev/fd').filter((descriptor) => {
    try {
      const stats = fstatSync(descriptor);
      return stats.isFile() || stats.isSocket() || stats.isCharacterDevice() || named.includes(descriptor);
    } catch {
      // The descriptor through which the directory was listed.
      return false;
    }
  });
}

function identityOf(descriptor: number): string | undefined {
  try {
    const { dev, ino } = fstatSync(descriptor, { bigint: true });
    return `${dev}:${ino}`;
  } catch {
    return undefined;
  }
}

/**
 * Records the descriptors above 2 that this process was started with. Call it before the process opens any file or stream. The returned function
 * lists those that still refer to the same file: a thread of Node.js may have had a file open for a moment, such as the system's certificates.
 */
export function recordDescriptors(args: readonly string[]): () => number[] {
  const open = process.platform === 'linux' ? fromProc() : fromDev(args);
  const extra = open.filter((descriptor) => descriptor >= FIRST_EXTRA);
  const identities = extra.map(identityOf);
  return () =>
    extra.filter(
      (descriptor, index) => identities[index] !== undefined && identityOf(descriptor) === identities[index],
    );
}
