"""Tests where the client may depend on a protocol's number or on an old protocol, as ESLint does for TypeScript."""

from __future__ import annotations

import ast
import re
import unittest
from pathlib import Path

PACKAGE = Path(__file__).parents[1] / "concordat_client"
FILES = [path for path in PACKAGE.rglob("*.py") if path.name != "protocol_version.py"]


def name_of(node: ast.expr) -> str:
    """Returns the last name of an operand, such as `protocol` for `(session.protocol or 0)` or `member["protocol"]`."""
    if isinstance(node, ast.BoolOp):
        return name_of(node.values[0])
    if isinstance(node, ast.Call):
        is_lookup = isinstance(node.func, ast.Attribute) and node.func.attr == "get" and node.args
        return name_of(node.args[0] if is_lookup else node.func)
    if isinstance(node, ast.Subscript):
        return name_of(node.slice)
    if isinstance(node, ast.Constant):
        return str(node.value)
    if isinstance(node, ast.Attribute):
        return node.attr
    return node.id if isinstance(node, ast.Name) else ""


def is_fixed(node: ast.expr) -> bool:
    """Returns whether an operand is a number or a constant, other than 0 (no protocol) and the newest protocol."""
    if isinstance(node, (ast.Tuple, ast.List, ast.Set)):
        return any(is_fixed(each) for each in node.elts)
    return re.fullmatch(r"(?!PROTOCOL_VERSION$)[1-9A-Z][0-9A-Z_]*", name_of(node)) is not None


def comparisons_in(source: str) -> list[str]:
    found = []
    for node in ast.walk(ast.parse(source)):
        if not isinstance(node, ast.Compare):
            continue
        operands = [node.left, *node.comparators]
        has_protocol = any(re.search(r"(^|_)protocol(_version|_of)?$", name_of(each)) for each in operands)
        reads_table = any("_FEATURES[" in ast.unparse(each) for each in operands)
        if reads_table or (has_protocol and any(is_fixed(each) for each in operands)):
            found.append(ast.unparse(node))
    return found


class ProtocolComparisons(unittest.TestCase):
    def test_the_client_compares_no_protocol_with_a_number(self) -> None:
        self.assertGreater(len(FILES), 100)
        found = [f"{path.name}: {each}" for path in FILES for each in comparisons_in(path.read_text("utf-8"))]
        self.assertEqual(found, [], "call supports(protocol, feature) instead")

    def test_only_verification_and_old_ticket_keys_depend_on_old_protocols(self) -> None:
        users = [path.relative_to(PACKAGE).as_posix() for path in FILES if "had_feature" in path.read_text("utf-8")]
        self.assertEqual(sorted(users), ["epochs.py", "langgraph/old_keys.py"])

    def test_the_check_rejects_a_comparison_with_a_number_or_a_constant(self) -> None:
        for source in (
            "protocol >= 5",
            "4 <= epochs.known.protocol",
            "(session.protocol or 0) < 4",
            "self._first_protocol >= DELEGATION_PROTOCOL",
            "member['protocol'] == 2",
            "member.get('protocol', 1) > limits.OLDEST",
            "protocol in (2, 3)",
            "recorded < _PAST_FEATURES['fast_path']",
        ):
            with self.subTest(source):
                self.assertEqual(len(comparisons_in(source)), 1)

    def test_the_check_accepts_other_comparisons(self) -> None:
        for source in ("known.protocol < other.protocol", "0 < protocol <= PROTOCOL_VERSION", "protocol is None"):
            with self.subTest(source):
                self.assertEqual(comparisons_in(source), [])
