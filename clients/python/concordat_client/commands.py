"""The command line: python3 -m concordat_client decide|verify"""

from __future__ import annotations

import argparse
import json
import sys
from collections.abc import Sequence

from .ballots import BALLOT_FORMAT, verify_ballot
from .contexts.resolver import resolve_context
from .contexts.settings import genesis_of
from .decisions import verify_decision
from .epochs import EpochPin, parse_pin
from .errors import SwarmError, VerificationError, well_formed
from .files import read
from .swarm import Swarm
from .values import JsonText


def _pin(text: str) -> EpochPin:
    pin = parse_pin(text)
    if pin is None:
        raise argparse.ArgumentTypeError("must be EPOCH or EPOCH:TABLE_HASH, as `concordat audit epochs` shows them")
    return pin


def _connect(args: argparse.Namespace) -> Swarm:
    if args.server is None:
        return Swarm(context=resolve_context(args.context).file)
    if args.genesis is None or args.context is not None:
        raise ValueError("pass either a server and a genesis, or a context")
    with well_formed(args.genesis):
        genesis = read(args.genesis)
    return Swarm(args.server, genesis=genesis)


def _decide(args: argparse.Namespace) -> str:
    with _connect(args) as swarm:
        decided = swarm.decide(JsonText(args.value))
    return f"{decided['proposal_id']}: {decided['value_text']}"


def _verify(args: argparse.Namespace) -> str:
    files = [each for each in (args.genesis, args.file, args.epochs) if each]
    context = resolve_context(args.context) if args.context is not None or len(files) == 1 else None
    if context and args.epochs:
        raise ValueError("pass either a genesis or a context")
    pin = args.pin_epoch or (context.pin if context else None)
    with well_formed("a file"):
        genesis = genesis_of(context) if context else read(files.pop(0))
        proof = read(files[0])
        chain = read(files[1]) if len(files) > 1 else None
        is_ballot = proof["format"] == BALLOT_FORMAT
    if is_ballot:
        return json.dumps(verify_ballot(genesis, proof, chain, pin=pin))
    value = verify_decision(genesis, proof, chain, pin=pin).decode("utf-8", "replace")
    return f"{proof['proposal_id']}, sequence {proof['sequence']} of epoch {proof['epoch']}: {value}"


def main(arguments: Sequence[str] | None = None) -> None:
    """Runs the command line, and exits with a message if the command fails."""
    parser = argparse.ArgumentParser(prog="python3 -m concordat_client")
    commands = parser.add_subparsers(dest="command", required=True)
    decide = commands.add_parser("decide", help="propose a value, wait for the decision, and verify its certificate")
    decide.add_argument("server", nargs="?", help="a member's address, such as http://127.0.0.1:8002")
    decide.add_argument("genesis", nargs="?", help="the swarm's genesis.json")
    decide.add_argument("value", help="the value to propose, as JSON text")
    verify = commands.add_parser("verify", help="verify a decision certificate or a ballot record offline")
    verify.add_argument("genesis", nargs="?", help="the swarm's genesis.json, unless a context supplies it")
    verify.add_argument("file", help="a decision certificate or a ballot record")
    verify.add_argument("epochs", nargs="?", help="the epoch chain, required after epoch 0")
    verify.add_argument(
        "--pin-epoch", type=_pin, metavar="EPOCH[:HASH]", help="reject signatures of epochs before this one"
    )
    for command in decide, verify:
        command.add_argument(
            "--context", help="name or path of the context that selects the swarm (default: CONCORDAT_CONTEXT)"
        )
    words = sys.argv[1:] if arguments is None else arguments
    name = parser.parse_known_args(words)[0].command
    # `parse_args` would reject an option between the files, because the first file is optional.
    args = commands.choices[name].parse_intermixed_args(words[1:])
    try:
        print(_decide(args) if name == "decide" else _verify(args))
    except VerificationError as refused:
        sys.exit(f"not valid: {refused}")
    except json.JSONDecodeError as error:
        sys.exit(f"the value is not valid JSON: {error}")
    except (SwarmError, OSError, ValueError) as failed:
        sys.exit(str(failed))
