"""Runs the named modules of the package `tests`, and writes the result of each test to report.json."""

import json
import os
import signal
import sys
import unittest

TEST_SECONDS = 30


def time_out(*_: object) -> None:
    """Fails a test that waits for ever. An event loop passes on SystemExit, but only logs other errors."""
    raise SystemExit(f"the test did not end within {TEST_SECONDS} s")


class Report(unittest.TestResult):
    def __init__(self) -> None:
        super().__init__()
        self.names: list[str] = []

    def startTest(self, test: unittest.TestCase) -> None:
        super().startTest(test)
        self.names.append(test.id())
        signal.alarm(TEST_SECONDS)


sys.path.insert(0, os.getcwd())
signal.signal(signal.SIGALRM, time_out)
report = Report()
unittest.defaultTestLoader.loadTestsFromNames([f"tests.{name}" for name in sys.argv[1:]]).run(report)
signal.alarm(0)
checks = {name: {"name": name} for name in report.names}
for test, failure in report.errors + report.failures + report.skipped:
    # A subtest counts as its test. An error in `setUpClass` belongs to no test that has started.
    name = getattr(test, "test_case", test).id()
    checks[name] = {"name": name, "failure": failure}
with open("report.json", "w", encoding="utf-8") as file:
    json.dump(list(checks.values()), file)
