"""Read the first position of a MariaDB binary log from the output of mariadb-binlog."""

import re

GTID_LIST = re.compile(r"Gtid list \[(.*?)\]", re.DOTALL)
GTID = re.compile(r"\bGTID (\d+-\d+-\d+)")


def first_position(text: str) -> tuple[str, str] | None:
    """Return the GTID position at the start of a binary log, and its first transaction.

    `text` has the first lines of the output of mariadb-binlog. The first transaction is only returned if the
    position is empty, which the log shows as `Gtid list []` (MariaDB's documentation, GTID_LIST_EVENT). Returns
    None if the text is not from a binary log.
    """
    listed, first = GTID_LIST.search(text), GTID.search(text)
    if listed is None:
        return None
    listed_gtids = re.findall(r"\d+-\d+-\d+", listed[1])
    return ",".join(listed_gtids), first[1] if first and not listed_gtids else ""
