import { execFileSync } from 'node:child_process';

/** Returns the ids of a process and all of its descendants. */
function treeOf(root: number): number[] {
  const children = new Map<number, number[]>();
  for (const line of execFileSync('ps', ['-A', '-o', 'pid=,ppid='], { encoding: 'utf8' }).split('\n')) {
    const [pid = 0, parent = 0] = line.trim().split(/\s+/).map(Number);
    children.set(parent, [...(children.get(parent) ?? []), pid]);
  }
  const tree = [root];
  for (const pid of tree) tree.push(...(children.get(pid) ?? []));
  return tree;
}

/** Returns the ids of the children of a process whose command line contains `text`. */
export function childrenOf(parent: number, text: string): number[] {
  const lines = execFileSync('ps', ['-A', '-ww', '-o', 'pid=,ppid=,args='], { encoding: 'utf8' }).split('\n');
  return lines.flatMap((line) => {
    const [pid = 0, own] = line.trim().split(/\s+/, 2).map(Number);
    return own === parent && line.includes(text) ? [pid] : [];
  });
}

/** Sends a signal, and returns whether the process exists. */
export function send(pid: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(pid, signal);
  } catch {
    // The process has already exited.
    return false;
  }
}

/** Kills a process and all of its descendants together, to simulate a power failure. Returns their process ids. */
export function cutPower(root: number): readonly number[] {
  // Suspend the root process first, so that it cannot start new children or react when one exits.
  send(root, 'SIGSTOP');
  const tree = treeOf(root);
  for (const pid of tree) send(pid, 'SIGKILL');
  return tree;
}

/** Returns whether a process exists. */
export const lives = (pid: number): boolean => send(pid, 0);
