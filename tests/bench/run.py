"""Run all measurements, one at a time and on an idle machine. Then write the page of figures.

Usage: python -m tests.bench.run

After an interruption or a failure, the next run continues with the measurements that are missing.
"""

import os
import subprocess
import sys
import time
from pathlib import Path

from tests.bench import page
from tests.bench.figures import MISSED, table
from tests.bench.measurements import ENVIRONMENT, MEASUREMENTS
from tests.bench.usage import is_idle
from tests.figures import FILE_VARIABLE
from tests.paths import ROOT
from tests.runner.process import LOGS

FOLDER = LOGS / "bench"
IDLE_TRIES = 30


def measure(name: str, result: Path) -> bool:
    """Run a measurement, and return whether it passed. Only then does the file `result` exist."""
    draft, log, began = result.with_suffix(".new"), result.with_suffix(".log"), time.monotonic()
    draft.write_text("")
    env = os.environ | ENVIRONMENT | {FILE_VARIABLE: str(draft)}
    with (
        log.open("w") as file,
        subprocess.Popen(
            MEASUREMENTS[name], cwd=ROOT, env=env, stdin=subprocess.DEVNULL, stdout=file, stderr=file
        ) as process,
    ):
        try:
            process.wait()
        except KeyboardInterrupt:
            process.wait()  # it has received the same signal, and removes its lab
            sys.exit("interrupted; `make bench` continues here")
    passed = process.returncode == 0 and draft.stat().st_size > 0
    if passed:
        draft.replace(result)
    print(f"{name}: {time.monotonic() - began:.0f} s{'' if passed else f', FAILED; see {log}'}", flush=True)
    return passed


def main() -> None:
    FOLDER.mkdir(parents=True, exist_ok=True)
    results, failed = {name: FOLDER / f"{name}.jsonl" for name in MEASUREMENTS}, []
    for name, result in results.items():
        if result.exists():
            print(f"{name}: kept from {time.ctime(result.stat().st_mtime)}", flush=True)
        elif not any(is_idle() for _ in range(IDLE_TRIES)):
            sys.exit("other programs use the processors. Stop them, and run `make bench` again")
        elif not measure(name, result):
            failed.append(name)
    if failed:
        sys.exit(f"the page is unchanged, because these failed: {', '.join(failed)}. `make bench` repeats them")
    lines = {name: result.read_text().splitlines() for name, result in results.items()}
    page.write(lines)
    for result in results.values():
        result.replace(result.with_suffix(".last"))
    print(f"wrote {page.PAGE.relative_to(ROOT)}, and its rows in the README")
    if missed := [line for own in lines.values() for line in table(own) if line.endswith(MISSED)]:
        sys.exit("\n".join(missed))


if __name__ == "__main__":
    main()
