"""Contexts: the addresses and files with which a client reaches one swarm."""
