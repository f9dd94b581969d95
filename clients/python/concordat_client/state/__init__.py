"""Keys, leases and locks (specification 14)."""
