"""Roll back undecided (prepared, but not committed) transactions in a copy of MariaDB's files.

A copy of a replica can contain prepared transactions that are not in a binary log yet. A server with binary
logging enabled refuses to start on such a copy (MDEV-36025).
"""

import subprocess

OPTIONS = "--bootstrap", "--plugin-maturity=unknown", "--skip-log-bin", "--tc-heuristic-recover=ROLLBACK"
# After the rollback, MariaDB 11.8 prints this message and exits with code 1. MariaDB 10.11 continues, and exits
# with code 0.
ROLLED_BACK = "Please restart without --tc-heuristic-recover"


def roll_back(data_dir: str) -> str:
    """Roll back undecided transactions after `mariabackup --prepare`. Return the error, or "" on success."""
    args = [
        "mariadbd",
        f"--defaults-file={data_dir}/backup-my.cnf",
        f"--datadir={data_dir}",
        "--user=root",
        *OPTIONS,
    ]
    result = subprocess.run(
        args, stdin=subprocess.DEVNULL, capture_output=True, text=True, errors="replace", check=False
    )
    if result.returncode == 0 or ROLLED_BACK in result.stderr:
        return ""
    return (
        " / ".join(result.stderr.strip().splitlines()[-3:])[-400:] or f"mariadbd exited with {result.returncode}"
    )
