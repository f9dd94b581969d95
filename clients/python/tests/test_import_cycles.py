"""Tests that modules and packages do not import each other in a cycle. Imports for types and inside functions count."""

from __future__ import annotations

import ast
import graphlib
import unittest
from collections.abc import Iterable, Iterator
from importlib.util import resolve_name
from pathlib import Path

ROOT = Path(__file__).parents[1]
PACKAGE = "concordat_client"
FILES = {".".join(path.relative_to(ROOT).with_suffix("").parts): path for path in (ROOT / PACKAGE).rglob("*.py")}

# The imports from a package to a higher one. Do not add more.
UPWARD = {
    ("state.errors", "changes.answers"),
    ("state.errors", "tickets.answers"),
    ("state.session", "tickets.answers"),
    ("state.session", "tickets.feed"),
    ("state.session", "tickets.receipts"),
    ("state.signed", "changes.approvals"),
    ("tickets.attempt", "aio.call"),
    ("tickets.effects", "aio.call"),
    ("tickets.executor", "aio.call"),
    ("tickets.executor", "aio.swarm"),
    ("tickets.executor", "swarm"),
}


def imported_names(module: str) -> Iterator[str]:
    for node in ast.walk(ast.parse(FILES[module].read_text("utf-8"))):
        if isinstance(node, ast.Import):
            yield from (each.name for each in node.names)
        elif isinstance(node, ast.ImportFrom):
            base = resolve_name("." * node.level + (node.module or ""), module.rpartition(".")[0])
            yield from (f"{base}.{each.name}" for each in node.names)


def imports() -> Iterator[tuple[str, str]]:
    for module in FILES:
        for name in imported_names(module):
            parent = name.rpartition(".")[0]
            found = [each for each in (name, f"{name}.__init__", parent, f"{parent}.__init__") if each in FILES]
            if found:
                yield module.removeprefix(f"{PACKAGE}."), found[0].removeprefix(f"{PACKAGE}.")


def cycle_in(edges: Iterable[tuple[str, str]]) -> list[str]:
    graph: graphlib.TopologicalSorter[str] = graphlib.TopologicalSorter()
    for source, target in edges:
        if source != target:
            graph.add(target, source)
    try:
        graph.prepare()
    except graphlib.CycleError as cycle:
        return list(cycle.args[1])
    return []


class Imports(unittest.TestCase):
    def test_modules_have_no_cycle(self) -> None:
        self.assertEqual(cycle_in(imports()), [])

    def test_packages_have_no_cycle_except_through_the_listed_imports(self) -> None:
        edges = set(imports())
        self.assertEqual(UPWARD - edges, set())
        packages = [(source.split(".")[0], target.split(".")[0]) for source, target in edges - UPWARD]
        self.assertEqual(cycle_in(packages), [])
