"""The asyncio client. It runs the logic of the blocking client in worker threads."""
