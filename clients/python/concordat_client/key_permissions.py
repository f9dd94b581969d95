"""Checks which users can access a key file (specification, section 0.7)."""

from __future__ import annotations

import os
import stat

ROOT = 0
MOUNT_ADVICE = (
    "For a Kubernetes Secret, set the volume's `defaultMode: 0440` and the pod's `fsGroup`. "
    "For a Docker secret, set `mode: 0400` and `uid`, or change the file on the host"
)


def exposure_of(path: str | os.PathLike[str]) -> str | None:
    """Returns the problem and its remedy if the permissions of a key file are too wide."""
    status = os.stat(path)
    shared = status.st_mode & (stat.S_IRWXG | stat.S_IRWXO)
    if shared == 0 or os.name != "posix":
        return None
    problem = f"other users can access it (mode {stat.S_IMODE(status.st_mode):04o})"
    can_change_mode = os.geteuid() in (status.st_uid, ROOT) and not os.statvfs(path).f_flag & os.ST_RDONLY
    if can_change_mode:
        return f"{problem}: run chmod 600 {path}"
    # The files of a Kubernetes Secret belong to root, so a pod can read them only through their group.
    if status.st_uid == ROOT and shared == stat.S_IRGRP:
        return None
    return f"{problem}. {MOUNT_ADVICE}. Otherwise, restrict the file as its owner, or use a copy with mode 0600"
