"""Admitted clients and their quotas."""
