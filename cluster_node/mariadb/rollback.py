"""Roll back undecided transactions in a copy of MariaDB's files.

A copy of a replica can contain prepared transactions that are in no binary log yet. A server with a binary log
does not start on such files (MDEV-36025).
"""

import subprocess

OPTIONS = "--bootstrap", "--plugin-maturity=unknown", "--skip-log-bin", "--tc-heuristic-recover=ROLLBACK"
# After the rollback, MariaDB 11.8 prints this message and exits with code 1. MariaDB 10.11 continues, and exits
# with code 0.
ROLLED_BACK = "Please restart without --tc-heuristic-recover"


def roll_back(data: str) -> str:
    """Roll back the undecided transactions of a prepared copy. Return the error, or ""."""
    words = ["mariadbd", f"--defaults-file={data}/backup-my.cnf", f"--datadir={data}", "--user=root", *OPTIONS]
    done = subprocess.run(
        words, stdin=subprocess.DEVNULL, capture_output=True, text=True, errors="replace", check=False
    )
    if done.returncode == 0 or ROLLED_BACK in done.stderr:
        return ""
    return " / ".join(done.stderr.strip().splitlines()[-3:])[-400:] or f"mariadbd ended with {done.returncode}"
