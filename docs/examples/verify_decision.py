#!/usr/bin/env python3
"""Verifies a decision certificate with the Python client: python3 verify_decision.py GENESIS DECISION [EPOCHS]"""
import pathlib, sys

# Use the client of this repository, unless the package concordat-client is installed.
sys.path.append(str((pathlib.Path(__file__).parent / "../../clients/python").resolve()))

from concordat_client.commands import main

if len(sys.argv) not in (3, 4):
    sys.exit(__doc__)
main(["verify", *sys.argv[1:]])
