#!/usr/bin/env python3
"""Runs the verifier of clients/python under its earlier name: python3 verify_decision.py GENESIS DECISION [EPOCHS]"""
import pathlib, sys

# If this file is in a repository checkout, import the client from that checkout. Otherwise the installed package
# concordat-client is used.
PACKAGE_FOLDER = pathlib.Path(__file__).resolve().parent.parent.parent / "clients" / "python"
if (PACKAGE_FOLDER / "concordat_client").is_dir():
    sys.path.append(str(PACKAGE_FOLDER))

from concordat_client.commands import main
from concordat_client.decisions import check_decided, check_place, check_request, verify_decision as verify
from concordat_client.ed25519 import D, L, NEUTRAL, P, add, decode, encode, signed_by, times
from concordat_client.encoding import H, root_of, sha256, short, text, u8, u16, u32, u64, unbase64, unhex
from concordat_client.envelope import read_envelope
from concordat_client.epochs import CHOICES, KINDS, NUMBERS, Epoch, follow, swarm_id_of, table_bytes
from concordat_client.errors import Refused, must
from concordat_client.files import read

if __name__ == "__main__":
    if len(sys.argv) not in (3, 4):
        sys.exit(__doc__)
    main(["verify", *sys.argv[1:]])
