"""Shows the other processes of a file store that an effect is running. The TypeScript client uses the same files.

On Linux the marker is a listening Unix socket. The kernel answers for it while its process is busy or stopped, refuses
once the process is dead, and does both across containers, where process ids mean nothing. Elsewhere, and on file
systems without sockets, it is an empty file, and the process id in its name decides.
"""

from __future__ import annotations

import contextlib
import os
import re
import secrets
import socket
import stat
import sys
from collections.abc import Iterator
from pathlib import Path

NAME = re.compile(r"\.run-([1-9][0-9]*)-[0-9a-f]{16}")


@contextlib.contextmanager
def _socket_path(folder: Path, name: str) -> Iterator[str]:
    """A socket's path has at most 107 bytes, so the folder is named by a descriptor."""
    descriptor = os.open(folder, os.O_RDONLY)
    try:
        yield f"/proc/self/fd/{descriptor}/{name}"
    finally:
        os.close(descriptor)


def _remove(file: Path) -> None:
    # The run's outcome matters more than a file that is left behind.
    with contextlib.suppress(OSError):
        file.unlink()


@contextlib.contextmanager
def run_marker(folder: Path) -> Iterator[str]:
    """Keeps the marker of a run of this process for the time of the block, which gets the marker's name."""
    name = f".run-{os.getpid()}-{secrets.token_hex(8)}"
    with contextlib.ExitStack() as stack:
        stack.callback(_remove, folder / name)
        is_listening = False
        if sys.platform == "linux":
            with contextlib.suppress(OSError), _socket_path(folder, name) as path:
                listener = stack.enter_context(socket.socket(socket.AF_UNIX))
                listener.bind(path)
                # It never accepts: a full backlog also shows that the process lives.
                listener.listen(1)
                is_listening = True
        if not is_listening:
            _remove(folder / name)
            (folder / name).touch(0o600)
        yield name


def _is_listening(folder: Path, name: str) -> bool:
    """Only a refusal proves that the listener is gone."""
    with _socket_path(folder, name) as path, socket.socket(socket.AF_UNIX) as probe:
        probe.setblocking(False)
        try:
            probe.connect(path)
        except OSError as error:
            return not isinstance(error, ConnectionRefusedError)
    return True


def _is_alive(pid: int) -> bool:
    if sys.platform == "win32":
        # There os.kill(pid, 0) sends Ctrl-C.
        import _winapi

        try:
            handle = _winapi.OpenProcess(_winapi.SYNCHRONIZE, False, pid)
        except OSError as error:
            return isinstance(error, PermissionError)
        try:
            return _winapi.WaitForSingleObject(handle, 0) == _winapi.WAIT_TIMEOUT
        finally:
            _winapi.CloseHandle(handle)
    try:
        os.kill(pid, 0)
    except OSError as error:
        return not isinstance(error, ProcessLookupError)
    return True


def is_running(folder: Path, name: str) -> bool:
    """Whether the run with this marker is still going on. Removes the marker of a dead process."""
    match = NAME.fullmatch(name)
    if match is None:
        return False
    try:
        is_socket = stat.S_ISSOCK((folder / name).lstat().st_mode)
    except FileNotFoundError:
        return False
    if _is_listening(folder, name) if is_socket else _is_alive(int(match[1])):
        return True
    _remove(folder / name)
    return False
