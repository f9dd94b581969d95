"""The changes that several operators must approve (specification 16)."""
