"""Observes a command that runs under a wrapper, such as `flock FILE` or `concordat lock NAME --`.

Usage: wrapped-command.py SCENARIO PARAMETERS_AS_JSON WRAPPER...
Prints what it saw as JSON. It is Python because Node.js can neither ignore a signal nor pass arbitrary bytes.
"""

import fcntl
import json
import os
import pty
import resource
import signal
import subprocess
import sys
import tempfile
import termios
import time

SCENARIO, PARAMETERS, WRAPPER = sys.argv[1], json.loads(sys.argv[2]), sys.argv[3:]
# Restore the default handling of these signals. A background process starts with them ignored, which would affect the
# tests.
for number in (signal.SIGINT, signal.SIGQUIT, signal.SIGHUP):
    signal.signal(number, signal.SIG_DFL)
resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
ENVIRONMENT = {name: value for name, value in os.environb.items() if name != b"_"}

# A program that forks a worker. Both processes print each signal that they receive. They read the signals from Python's
# wakeup file descriptor, which gets one byte per delivered signal.
REPORTER = """
import os, select, signal, sys
role = "command" if os.fork() else "worker"
reader, writer = os.pipe()
os.set_blocking(writer, False)
signal.set_wakeup_fd(writer)
for name in sys.argv[1:]:
    signal.signal(getattr(signal, name), lambda *_: None)
os.write(1, b"ready\\n")
while 0 not in select.select([0, reader], [], [])[0]:
    for number in os.read(reader, 64):
        os.write(1, f"{role} {signal.Signals(number).name}\\n".encode())
"""


def start(command, **options):
    how = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "env": ENVIRONMENT, "start_new_session": True}
    return subprocess.Popen(command, **{**how, **options})


def line(process):
    return process.stdout.readline().decode().strip()


def wait_until(condition):
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline, "timeout"
        time.sleep(0.01)


def has_probe(process):
    """Returns whether Concordat's helper shell, which detects process group signals, has set all of its traps."""
    listing = subprocess.run(["ps", "--ppid", str(process.pid), "-o", "caught=,args="], capture_output=True, text=True)
    probes = [row.split()[0] for row in listing.stdout.splitlines() if "/bin/sh -c trap" in row]
    return any(int(mask, 16) >> (signal.SIGWINCH - 1) & 1 for mask in probes)


def deliveries(target, signals):
    """Returns which processes receive each signal, and how often."""
    is_concordat = WRAPPER[0] not in ("env", "flock")
    process = start([*WRAPPER, sys.executable, "-c", REPORTER, "SIGSYS", *signals])
    assert [line(process), line(process)] == ["ready", "ready"]
    wait_until(lambda: not is_concordat or has_probe(process))
    seen = []

    def send(name, is_for_group):
        (os.killpg if is_for_group else os.kill)(process.pid, getattr(signal, name))
        while not {f"{role} {name}" for role in ["command", "worker"][: 1 + is_for_group]} <= set(seen):
            seen.append(line(process))
            assert seen[-1], f"the command has ended: {seen}"

    for name in signals:
        send(name, target == "group")
    if is_concordat:
        # Send SIGSYS as an end marker. Concordat forwards signals in order, so any duplicate arrives before it.
        send("SIGSYS", False)
        seen.remove("command SIGSYS")
    return sorted(seen + process.communicate()[0].decode().splitlines())


def ending(target, name):
    """Returns the wrapper's wait(2) status after a signal."""
    process = start([*WRAPPER, "sh", "-c", "echo $$; exec cat", name])  # An equal command may have left an unsure ticket.
    command = int(line(process))
    os.kill({"group": -process.pid, "wrapper": process.pid, "command": command}[target], getattr(signal, name))
    status = process.wait()
    process.communicate()
    return status


def inheritance():
    """Reports what the command inherits: descriptors, input, variables, arguments, group and a non-UTF-8 cwd."""
    script = """
        read -r first; echo "$first"; echo file >&3; echo high >&40; cat <&7; printf + >&9; head -c1 <&8; echo
        # No pipeline here: the shell would briefly hold its pipes, and they would be listed too.
        for n in {3..63}; do [[ -e /proc/$$/fd/$n && $(readlink /proc/$$/fd/$n) != *lock-file ]] && printf '%s ' $n; done; echo
        grep -h flags /proc/$$/fdinfo/[012]; grep SigIgn /proc/$$/status
        tr '\\0' '\\n' </proc/$$/environ | grep -Ev '^(CONCORDAT_(HOLD|LOCK|LEASE|TICKET)|FENCE=)' | sort | cksum
        basename "$(pwd -P)" | od -An -tx1; printf '[%s]' "$@"; echo
        [ "$(ps -o pgid=,sid= -p $$)" = "$CALLER" ] && echo same group
    """
    caller = """
        export CALLER; CALLER=$(ps -o pgid=,sid= -p $$); script=$1; shift
        exec 3>"$0/three" 40>"$0/forty" 7< <(echo substituted)
        env -u CALLER -u PWD -u OLDPWD 'odd.name=\u00e9' "$@" bash -c "CALLER='$CALLER'; $script" - '\u00e9' '' '*'
        cat "$0/three" "$0/forty" -
    """
    with tempfile.TemporaryDirectory() as directory:
        inner = os.path.join(os.fsencode(directory), b"caf\xe9")
        os.mkdir(inner)
        # Pass both ends of one pipe to the command, as the jobserver of `make` does.
        for end, place in zip([fcntl.fcntl(each, fcntl.F_DUPFD, 20) for each in os.pipe()], (8, 9)):
            os.dup2(end, place)
        how = {"cwd": inner, "pass_fds": (8, 9), "stderr": subprocess.PIPE}
        process = start(["bash", "-c", caller, directory, script, *WRAPPER], **how)
        return process.communicate(b"first\nleft for the caller\n")[0].decode().splitlines()


def ignored(caller):
    """Returns which signals the command ignores, and whether it survives a SIGHUP to its group."""
    process = start(["bash", "-c", caller, "-", *WRAPPER, "sh", "-c", "grep SigIgn /proc/$$/status; cat; exit 7"])
    mask = line(process)
    os.killpg(process.pid, signal.SIGHUP)
    return [mask, process.communicate(b"survived")[0].decode()]


def terminal():
    """Runs three steps in a terminal. The first changes the terminal's mode, and Ctrl-C interrupts the second."""
    script = """ "$@" stty -echo; "$@" sh -c 'echo second; exec cat'; echo third """
    pid, keys = pty.fork()
    if pid == 0:
        signal.signal(signal.SIGPIPE, signal.SIG_DFL)
        os.execvpe("bash", ["bash", "-c", script, "-", *WRAPPER], ENVIRONMENT)
    shown = b""
    while b"second" not in shown:
        shown += os.read(keys, 1024)
    echoes = bool(termios.tcgetattr(keys)[3] & termios.ECHO)
    os.write(keys, b"\x03")
    return {"echoes": echoes, "script": os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])}


def invalid_bytes(place):
    """Returns the exit code and the output when an argument or a variable is encoded in Latin-1."""
    words = [b"caf\xe9"] if place == "argument" else []
    more = {b"PLACE": b"caf\xe9"} if place == "variable" else {}
    process = start([*WRAPPER, *words], env={**ENVIRONMENT, **more}, stderr=subprocess.STDOUT)
    output = process.communicate()[0].decode("latin1")
    return [process.returncode, output]


print(json.dumps(globals()[SCENARIO](*PARAMETERS)))
