"""Runs the classes of each suite and module in one JVM, and as many JVMs at a time as the cores allow."""
import contextlib
import os
import re
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from .build import ROOT
from .results import Result

# In one process, these suites mostly wait for leases, elections and alarms.
WAITING = {"accidents", "backup", "clients", "cluster", "dr", "grpc", "security", "sites"}
# With real processes, these suites measure time or run many nodes.
DEMANDING = {"console-cluster", "drills", "interop", "migration", "site-loss"}
# These download a Debian system and the libraries of earlier releases, so they stay in the machine's network.
DOWNLOADING = {"packages", "upgrade"}
# JUnit's timeouts cannot end a test that ignores interrupts.
CLASS_SECONDS_MAX = 3600
MARKER = "QUALIFY_LOG"


def namespace():
    """Returns the prefix that runs a command with a network of its own, as the same user with the same privileges."""
    # Like a real machine, it gets an interface with a hardware address, without which Netty warns. It is connected to nothing.
    interfaces = ["sh", "-ec", "ip link set lo up; ip link add eth0 up type bridge; ip address add 198.18.0.1/32 dev eth0; "
                               'exec "$@"', "sh"]
    if os.geteuid() == 0:
        return ["unshare", "--net", *interfaces]
    return ["unshare", "--net", "--map-current-user", "--keep-caps", *interfaces,
            "setpriv", "--inh-caps=-all", "--ambient-caps=-all"]


def cores_needed(suite, module):
    """Estimates generously, because an overloaded machine causes elections that no test has planned."""
    if module.startswith("tests/") and module != "tests/simulation":
        return 2 if suite in DEMANDING else 1.5
    return 0.5 if suite in WAITING else 1


class Job:
    """One running SuiteRunner, whose results are recorded as they appear."""

    def __init__(self, units, build, history):
        suite, module, _ = units[0]
        self.cores = cores_needed(suite, module)
        self.history = history
        self.remaining = {unit.test: unit for unit in units}
        self.started = set()
        self.progress = time.monotonic()
        directory = Path(tempfile.mkdtemp(prefix=f"{suite}-{Path(module).name}-", dir=build.directory))
        self.log = directory / "log"
        self.events = (directory / "events").open("w+", encoding="utf-8")
        command, environment = build.runner(module, suite)
        environment[MARKER] = str(self.log)
        prefix = [] if suite in DOWNLOADING else namespace()
        with self.log.open("w") as log:
            self.process = subprocess.Popen(
                [*prefix, *command, "run", self.events.name, suite, *self.remaining], cwd=ROOT / module, env=environment,
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)

    def poll(self):
        """Records new results, and returns whether the job has ended. Classes that it never reached remain."""
        code = self.process.poll()
        self._read_events()
        seconds = time.monotonic() - self.progress
        if code is None and seconds < CLASS_SECONDS_MAX:
            return False
        self.stop()
        note = "The class did not end in time" if code is None else f"The JVM exited with code {code}"
        for test in self.started & self.remaining.keys() if self.started else list(self.remaining):
            self._record(test, seconds, 0, 1, 0, note)
        return True

    def stop(self):
        """Ends the JVM, and the nodes that it has left behind. Those leave its process group, but inherit its environment."""
        self.process.kill()
        self.process.wait()
        for process in Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                if f"{MARKER}={self.log}".encode() in (process / "environ").read_bytes().split(b"\0"):
                    os.kill(int(process.name), signal.SIGKILL)
        self._read_events()
        self.events.close()

    def _read_events(self):
        for line in self.events.readlines():
            self.progress = time.monotonic()
            test, *result = line.rstrip("\n").split("\t")
            self.started.add(test)
            if result:
                milliseconds, passed, failed, skipped = map(int, result[:4])
                self._record(test, milliseconds / 1000, passed, failed, skipped, result[4])

    def _record(self, test, seconds, passed, failed, skipped, note):
        unit = self.remaining.pop(test)
        starts = re.search(rf"Node starts in {re.escape(test)}: (\d+)".encode(), self.log.read_bytes())
        if failed:
            note += f" ({self.log.relative_to(ROOT)})"
        self.history.add(unit, Result(self.history.build, seconds, passed, failed, skipped, int(starts[1]) if starts else 0, note))
        print(time.strftime("%H:%M:%S"), self.history.row(unit), file=sys.stderr)


def run(units, build, history, cores):
    """Runs the units, and returns False if it was interrupted."""
    if subprocess.call([*namespace(), "true"]):
        sys.exit("Cannot create a network namespace; this needs 'ip', and root or user namespaces.")
    batches = {}
    for unit in units:
        batches.setdefault((unit.suite, unit.module), []).append(unit)
    # Large jobs start first, and small ones fill the cores that they leave. Among equals, the short tier fails soonest.
    waiting = sorted(batches, key=lambda key: (-cores_needed(*key), key[0] != "short", -len(batches[key])))
    running = {}
    try:
        while waiting or running:
            for key in list(waiting):
                if not running or cores_needed(*key) + sum(job.cores for job in running.values()) <= cores:
                    waiting.remove(key)
                    running[key] = Job(batches[key], build, history)
            time.sleep(0.2)
            for key in [key for key, job in running.items() if job.poll()]:
                batches[key] = list(running.pop(key).remaining.values())
                if batches[key]:
                    waiting.insert(0, key)
        return True
    except KeyboardInterrupt:
        print("Interrupted; the same command resumes.", file=sys.stderr)
        return False
    finally:
        for job in running.values():
            job.stop()
