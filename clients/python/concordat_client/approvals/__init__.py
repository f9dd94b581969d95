"""`require_approval`: requests, waits for and runs a ticket in one call."""
