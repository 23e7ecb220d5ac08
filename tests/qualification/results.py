"""The recorded results, and the table that shows them."""
import json
from collections import Counter, defaultdict
from typing import NamedTuple

from .build import Unit

# The table ends with what needs attention.
STATUSES = ["passed", "outdated", "not run", "skipped", "flaky", "failed"]


class Result(NamedTuple):
    """One run of a unit. The note gives its first failure, or else the first reason to skip a test."""
    build: str = ""
    seconds: float = 0
    passed: int = 0
    failed: int = 0
    skipped: int = 0
    starts: int = 0
    note: str = ""


class History:
    """Every run of every unit, in a file that is only appended to, as seen from one build."""

    def __init__(self, file, build):
        self.file = file
        self.build = build
        self.runs = defaultdict(list)
        for record in map(json.loads, file.read_text().splitlines() if file.exists() else []):
            self.runs[Unit(**record["unit"])].append(Result(**record["result"]))

    def add(self, unit, result):
        self.runs[unit].append(result)
        with self.file.open("a") as out:
            out.write(json.dumps({"unit": unit._asdict(), "result": result._asdict()}) + "\n")

    def last(self, unit):
        return self.runs[unit][-1] if self.runs[unit] else Result()

    def is_done(self, unit):
        return self.last(unit).build == self.build

    def has_failed(self, unit):
        return self.last(unit).failed > 0

    def _failures(self, unit):
        """Returns the failed runs on the build of the last run. A pass on a later build can be due to a fix."""
        return [run for run in self.runs[unit] if run.failed and run.build == self.last(unit).build]

    def status(self, unit):
        if not self.runs[unit]:
            return "not run"
        if self._failures(unit):
            return "failed" if self.has_failed(unit) else "flaky"
        if not self.is_done(unit):
            return "outdated"
        return "skipped" if self.last(unit).skipped or not self.last(unit).passed else "passed"

    def row(self, unit):
        last = self.last(unit)
        note = (self._failures(unit) or [last])[-1].note
        name = unit.test.removeprefix("io.waystation.")
        return format_row(self.status(unit), [last], unit.suite, unit.module, f"{name}  {note}")


COLUMNS = "{:8} {:>7} {:>9} {:>6}  {:15} {:25} {}"


def format_row(status, results, suite, module, text):
    seconds, passed, failed, skipped, starts = (sum(getattr(result, field) for result in results)
                                                for field in ("seconds", "passed", "failed", "skipped", "starts"))
    tests = f"{passed}/{passed + failed + skipped}"
    return COLUMNS.format(status, f"{seconds:.1f}", tests, starts or "-", suite, module, text).rstrip()


def print_total(suite, units, history):
    counts = Counter(map(history.status, units))
    text = ", ".join(f"{counts[status]} {status}" for status in STATUSES if counts[status])
    print(format_row("total", [history.last(unit) for unit in units], suite, "", text))


def print_table(units, history):
    print(COLUMNS.format("result", "seconds", "passed", "starts", "suite", "module", "class"))
    for unit in sorted(units, key=lambda unit: (STATUSES.index(history.status(unit)), -history.last(unit).seconds)):
        print(history.row(unit))
    for suite in sorted({unit.suite for unit in units}):
        print_total(suite, [unit for unit in units if unit.suite == suite], history)
    print_total("", units, history)
