"""Benchmarks `decide` with threads that share one Swarm. Every proposed value is added to that swarm's log."""

from __future__ import annotations

import argparse
import collections
import sys
import threading
import time

from concordat_client import Swarm, SwarmError, VerificationError, read


def measure(swarm: Swarm, threads: int, seconds: float) -> bool:
    """Runs the benchmark and prints the results. Returns True if every call returned a decision."""
    latencies: list[float] = []
    failures: list[str] = []
    start, cpu = time.perf_counter(), time.process_time()

    def work(thread: int) -> None:
        while (before := time.perf_counter()) < start + seconds:
            try:
                swarm.decide({"bench": thread})
                latencies.append(time.perf_counter() - before)
            except (SwarmError, VerificationError) as failed:
                failures.append(str(failed))

    workers = [threading.Thread(target=work, args=(each,), daemon=True) for each in range(threads)]
    for worker in workers:
        worker.start()
    for worker in workers:
        worker.join()
    elapsed, cpu, count = time.perf_counter() - start, time.process_time() - cpu, len(latencies)
    print(f"{count / elapsed:.0f} decisions/s: {count} decided, {len(failures)} failed, {threads} threads")
    if latencies:
        p50, p99 = (1000 * sorted(latencies)[count * percent // 100] for percent in (50, 99))
        print(f"p50 {p50:.1f} ms, p99 {p99:.1f} ms, {1000 * cpu / count:.2f} ms of this process's CPU per decision")
    for reason, times in collections.Counter(failures).most_common(3):
        print(f"{times} times: {reason}", file=sys.stderr)
    return not failures


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("server", help="a member's address, or several separated by commas")
    parser.add_argument("genesis", help="the swarm's genesis.json")
    parser.add_argument("--threads", type=int, default=64, help="default: 64")
    parser.add_argument("--seconds", type=float, default=10, help="default: 10")
    parser.add_argument(
        "--unsigned", action="store_true", help="let members sign the proposals, and verify no certificates"
    )
    args = parser.parse_args()
    if not (args.threads > 0 and args.seconds > 0):
        parser.error("--threads and --seconds must be greater than 0")
    try:
        genesis = None if args.unsigned else read(args.genesis)
        with Swarm(*args.server.split(","), genesis=genesis, unverified=args.unsigned) as swarm:
            swarm.decide({"bench": "first"}, timeout=10)
            sys.exit(0 if measure(swarm, args.threads, args.seconds) else 1)
    except (SwarmError, VerificationError, OSError, ValueError) as failed:
        sys.exit(str(failed))


if __name__ == "__main__":
    main()
