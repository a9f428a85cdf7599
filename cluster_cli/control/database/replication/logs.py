"""Read the first position of a MariaDB binary log from the output of mariadb-binlog."""

import re

GTID_LIST = re.compile(r"Gtid list \[(.*?)\]", re.DOTALL)
GTID = re.compile(r"\bGTID (\d+-\d+-\d+)")


def first_position(text: str) -> tuple[str, str] | None:
    """Return the GTID position at the start of a binary log, and the log's first transaction.

    `text` contains the first lines of mariadb-binlog's output. The log shows an empty start position as
    `Gtid list []` (MariaDB's documentation, GTID_LIST_EVENT). Only in that case is the first transaction returned;
    otherwise the second value is "". If the text is not from a binary log, the result is None.
    """
    list_match, first_match = GTID_LIST.search(text), GTID.search(text)
    if list_match is None:
        return None
    listed_gtids = re.findall(r"\d+-\d+-\d+", list_match[1])
    return ",".join(listed_gtids), first_match[1] if first_match and not listed_gtids else ""
